// Takes the place of curator-test's class of this name, so that TestingServer and TestingCluster
// start `tabkeeper server` processes. It must come first on the class path.
package org.apache.curator.test;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.TimeUnit;

public class ZooKeeperServerEmbeddedAdapter implements ZooKeeperMainFace {
  private static final long START_LIMIT_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();

  private volatile Process process;
  private volatile int clientPort;

  @Override
  public void start(QuorumPeerConfigBuilder builder) {
    try {
      Properties config = builder.buildProperties();
      boolean isStandalone = config.stringPropertyNames().stream().noneMatch(key -> key.startsWith("server."));
      clientPort = Integer.parseInt(config.getProperty("clientPort"));
      if (clientPort == 0) clientPort = freePort();
      config.setProperty("clientPort", String.valueOf(clientPort));
      if (isStandalone) config.setProperty("clientPortAddress", HOST.getHostAddress());
      config.setProperty("4lw.commands.whitelist", "*");
      // An embedded server would read the test's system properties.
      for (String key : System.getProperties().stringPropertyNames()) {
        if (key.matches("(zookeeper|znode|jute|readonlymode)\\..*")) {
          config.putIfAbsent(key.replaceFirst("^zookeeper\\.", ""), System.getProperty(key));
        }
      }
      Path file = Files.createTempFile("zoo", ".cfg");
      try (OutputStream out = Files.newOutputStream(file)) {
        config.store(out, null);
      }
      process = new ProcessBuilder(System.getProperty("tabkeeper.node"), System.getProperty("tabkeeper.program"), "server", file.toString())
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(new File(System.getProperty("tabkeeper.log"))))
          .start();
      Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
      // A member of an ensemble cannot serve before the others have started.
      awaitReply(isStandalone ? "Mode: " : "");
    } catch (Exception error) {
      throw new FailedServerStartException(error);
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, HOST)) {
      return socket.getLocalPort();
    }
  }

  private void awaitReply(String expected) throws IOException, InterruptedException {
    long start = System.nanoTime();
    IOException lastError = null;
    while (process.isAlive() && System.nanoTime() - start < START_LIMIT_NANOS) {
      try (Socket socket = new Socket(HOST, clientPort)) {
        socket.setSoTimeout(10_000);
        socket.getOutputStream().write("srvr".getBytes(US_ASCII));
        String reply = new String(socket.getInputStream().readAllBytes(), US_ASCII);
        if (!reply.isEmpty() && reply.contains(expected)) return;
      } catch (IOException error) {
        lastError = error;
      }
      Thread.sleep(20);
    }
    kill();
    throw new IOException("tabkeeper server did not start on port " + clientPort, lastError);
  }

  @Override
  public int getClientPort() {
    return clientPort;
  }

  @Override
  public void kill() {
    if (process != null) process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    if (process == null) return;
    process.destroy();
    process.onExit().join();
  }
}

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotNull;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.ConnectionLossException;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TestRule;
import org.junit.runners.model.Statement;

/** What an application has to survive, with JUnit and ZooKeeper's own client. */
public class LockTest {
  private static final int LIMIT_SECONDS = 30;
  private static Process ensemble;
  private static String hosts;
  private static String faults;
  private final List<ZooKeeper> clients = new ArrayList<>();

  /** Starts a report for each test. If the test fails, saves it and its recording in tabkeeper-films. */
  @Rule
  public final TestRule report = (test, description) -> new Statement() {
    @Override
    public void evaluate() throws Throwable {
      send("POST", "/report", description.getMethodName());
      try {
        test.evaluate();
      } catch (Throwable error) {
        send("POST", "/report/failure", error.toString());
        Path folder = Files.createDirectories(Path.of("tabkeeper-films"));
        String name = description.getClassName() + "-" + description.getMethodName();
        for (String extension : List.of(".txt", ".html")) {
          Files.writeString(folder.resolve(name + extension), send("GET", "/report" + extension, ""));
        }
        throw error;
      } finally {
        // Only now, so that the report does not show a session's end as a step before the failure.
        for (ZooKeeper client : clients) client.close();
      }
    }
  };

  /** Three ZooKeeper servers that end with this process, or earlier with {@link #stop}. */
  @BeforeClass
  public static void start() throws Exception {
    String npx = System.getProperty("os.name").startsWith("Windows") ? "npx.cmd" : "npx";
    ensemble =
        new ProcessBuilder(npx, "--no-install", "tabkeeper", "ensemble", "--servers", "3").start();
    String line = new BufferedReader(new InputStreamReader(ensemble.getInputStream())).readLine();
    hosts = field(line, "connectString");
    faults = field(line, "faults");
  }

  @AfterClass
  public static void stop() throws Exception {
    ensemble.getOutputStream().close();
    ensemble.waitFor();
  }

  @Test
  public void aLockIsFreeAgainWhenTheSessionOfItsOwnerExpires() throws Exception {
    CountDownLatch ownerKnows = new CountDownLatch(1);
    CountDownLatch isFree = new CountDownLatch(1);
    ZooKeeper owner = connect(ownerKnows);
    ZooKeeper other = connect(new CountDownLatch(1));
    owner.create("/lock", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    other.sync("/lock", null, null);
    assertNotNull(other.exists("/lock", event -> {
      if (event.getType() == EventType.NodeDeleted) isFree.countDown();
    }));

    send("POST", "/sessions/" + owner.getSessionId() + "/expire", "");
    assertTrue(isFree.await(LIMIT_SECONDS, TimeUnit.SECONDS));
    assertTrue(ownerKnows.await(LIMIT_SECONDS, TimeUnit.SECONDS));
  }

  @Test
  public void aBlindRetryQueuesAJobTwice() throws Exception {
    ZooKeeper client = connect(new CountDownLatch(1));
    client.create("/jobs", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    // The write is applied, but the connection breaks in place of its reply.
    String armed = send("POST", "/loseReply?path=/jobs", "");
    assertThrows(ConnectionLossException.class, () -> queueJob(client));
    send("GET", field(armed, "failpoint"), "");

    queueJob(client); // The mistake: it does not look first.
    assertEquals(2, client.getChildren("/jobs", false).size());
  }

  private static void queueJob(ZooKeeper client) throws Exception {
    client.create("/jobs/job-", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
  }

  /** Stands in for a JSON parser. */
  private static String field(String json, String name) {
    return json.replaceAll("(?s).*\"" + name + "\": ?(?:\"([^\"]+)\"|(\\d+)).*", "$1$2");
  }

  /** Waits for a session. {@code expired} is counted down when that is over. */
  private ZooKeeper connect(CountDownLatch expired) throws Exception {
    CountDownLatch connected = new CountDownLatch(1);
    ZooKeeper client = new ZooKeeper(hosts, 10_000, event -> {
      if (event.getState() == KeeperState.SyncConnected) connected.countDown();
      if (event.getState() == KeeperState.Expired) expired.countDown();
    });
    clients.add(client);
    assertTrue(connected.await(LIMIT_SECONDS, TimeUnit.SECONDS));
    return client;
  }

  /** Makes something go wrong: see docs/faults.md. */
  private static String send(String method, String path, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(faults + path)).method(method, BodyPublishers.ofString(body)).build();
    HttpResponse<String> answer =
        HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
    assertTrue(answer.body(), answer.statusCode() == 200);
    return answer.body();
  }
}

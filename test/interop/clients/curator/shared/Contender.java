// Contends for /lock and /election with Curator's recipes. Reads one command per line, and prints
// one line in reply.

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;

public class Contender {
  public static void main(String[] args) throws Exception {
    CuratorFramework client = CuratorFrameworkFactory.builder()
        .connectString(args[0])
        .ensembleTracker(false)
        .retryPolicy(new RetryForever(100))
        .build();
    client.start();
    InterProcessMutex lock = new InterProcessMutex(client, "/lock");
    LeaderLatch latch = new LeaderLatch(client, "/election", "java");
    BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
    for (String command; (command = commands.readLine()) != null; ) {
      Object reply = "done";
      switch (command) {
        case "try" -> reply = lock.acquire(200, TimeUnit.MILLISECONDS);
        case "acquire" -> lock.acquire();
        case "release" -> lock.release();
        case "stand" -> latch.start();
        case "leader" -> reply = latch.getLeader().getId() + " " + latch.hasLeadership();
        case "await" -> latch.await();
        case "resign" -> latch.close();
        default -> throw new IllegalArgumentException(command);
      }
      System.out.println(reply);
    }
    System.exit(0);
  }
}

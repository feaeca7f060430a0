import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** Uses a read-only server until a quorum returns, and prints what it sees. The argument is the connect string. */
public class ReadOnlyClient {
  public static void main(String[] args) throws Exception {
    BlockingQueue<KeeperState> states = new LinkedBlockingQueue<>();
    try (ZooKeeper zk = new ZooKeeper(args[0], 30_000, event -> states.add(event.getState()), true)) {
      System.out.println(states.take());
      long localSession = zk.getSessionId();
      System.out.println("read " + new String(zk.getData("/x", false, null)));
      try {
        zk.setData("/x", new byte[0], -1);
      } catch (KeeperException refusal) {
        System.out.println(refusal.code());
      }
      while (states.take() != KeeperState.SyncConnected) {
        // It is disconnected during the election.
      }
      zk.create("/java", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      System.out.println(zk.getSessionId() == localSession ? "wrote in the same session" : "wrote in a new session");
    }
  }
}

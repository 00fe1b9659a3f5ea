// A client with a JAAS section, driven by sasl_test.py and kerberos_test.py. usage: Sasl HOSTS
// It reads one command per line and prints one line for each: the result, or the name of ZooKeeper's error code.
//   connect SECTION   opens a new session that logs in with this JAAS section, and does `await`
//   await             waits for the end of the next SASL exchange, and prints the states that the watcher has seen since the last
//   own PATH          creates an ephemeral znode for the session's identities, and prints its ACL
//   get PATH          reads a znode
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

public class Sasl {
  private static ZooKeeper session;
  private static BlockingQueue<KeeperState> states;

  public static void main(String[] arguments) throws Exception {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      try {
        System.out.println(run(arguments[0], line.split(" ")));
      } catch (KeeperException error) {
        System.out.println(error.code());
      }
    }
    System.exit(0);
  }

  private static String run(String hosts, String[] words) throws Exception {
    switch (words[0]) {
      case "connect":
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, words[1]);
        BlockingQueue<KeeperState> own = states = new LinkedBlockingQueue<>();
        session = new ZooKeeper(hosts, 40_000, event -> own.add(event.getState()), config);
        return await();
      case "await":
        return await();
      case "own":
        session.create(words[1], "mine".getBytes(), ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL);
        return session.getACL(words[1], null).stream()
            .map(entry -> entry.getId().getScheme() + ":" + entry.getId().getId())
            .collect(Collectors.joining(" "));
      case "get":
        return new String(session.getData(words[1], false, null));
      default:
        throw new IllegalArgumentException(words[0]);
    }
  }

  private static String await() throws InterruptedException {
    List<String> seen = new ArrayList<>();
    KeeperState state;
    do {
      state = states.take();
      seen.add(state.name());
    } while (state != KeeperState.SaslAuthenticated && state != KeeperState.AuthFailed && state != KeeperState.Expired);
    return String.join(" ", seen);
  }
}

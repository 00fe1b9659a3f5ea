// Curator's recipes while applications_test.py kills the master. usage: Recipes HOSTS STOP_FILE
// Prints "round N" as it goes, and ends once STOP_FILE exists. Fails with an exception.
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;

public class Recipes {
  private static final AtomicInteger inside = new AtomicInteger();
  private static final AtomicInteger rounds = new AtomicInteger();

  private static CuratorFramework connect(String hosts) {
    CuratorFramework client = CuratorFrameworkFactory.newClient(hosts, 40_000, 40_000, new RetryForever(100));
    client.start();
    return client;
  }

  private static int number(byte[] data) { return Integer.parseInt(new String(data)); }

  // Increments a counter without a version, so only the mutex keeps it right.
  private static Void count(CuratorFramework client, Path stop) throws Exception {
    InterProcessMutex mutex = new InterProcessMutex(client, "/mutex");
    while (!Files.exists(stop)) {
      mutex.acquire();
      if (inside.incrementAndGet() != 1) throw new IllegalStateException("two hold the mutex");
      int next = number(client.getData().forPath("/counter")) + 1;
      client.setData().forPath("/counter", String.valueOf(next).getBytes());
      if (next != rounds.incrementAndGet()) throw new IllegalStateException("the counter is " + next + " in round " + rounds);
      System.out.println("round " + next);
      inside.decrementAndGet();
      mutex.release();
    }
    return null;
  }

  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      failure.printStackTrace();
      System.exit(1);
    });
    CuratorFramework observer = connect(arguments[0]);
    observer.create().forPath("/counter", "0".getBytes());
    CuratorCache cache = CuratorCache.build(observer, "/counter");
    cache.start();
    List<Callable<Void>> workers = new ArrayList<>();
    for (int i = 0; i < 4; i++) workers.add(() -> count(connect(arguments[0]), Path.of(arguments[1])));
    for (var worker : Executors.newCachedThreadPool().invokeAll(workers)) worker.get();
    while (cache.get("/counter").map(node -> number(node.getData())).orElse(-1) != rounds.get()) Thread.onSpinWait();
    System.out.println("the cache is current");
    System.exit(0);
  }
}

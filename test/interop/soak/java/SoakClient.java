import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchResponse;
import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import javax.net.ssl.SSLException;

/** jetcd's program of the soak. ../client-process.ts describes what it reads and prints. */
public class SoakClient {
  /** By the id of its request, what ends a watch or frees a lock. */
  static final Map<String, AutoCloseable> releases = new ConcurrentHashMap<>();

  static String[] flags;
  static Client client;

  public static void main(String[] args) throws Exception {
    flags = args;
    client = connect();
    var threads = Executors.newCachedThreadPool();
    new BufferedReader(new InputStreamReader(System.in, UTF_8))
        .lines()
        .forEach(line -> threads.execute(() -> obey(line.split(" "))));
    System.exit(0);
  }

  static Client connect() throws SSLException {
    return Client.builder()
        .endpoints(flags[0])
        // This timeout also limits how long a lease waits for its first keep-alive.
        .keepaliveTimeout(Duration.ofMinutes(1))
        .sslContext(
            tls -> tls.trustManager(new File(flags[1])).keyManager(new File(flags[2]), new File(flags[3])))
        .build();
  }

  static void obey(String[] words) {
    String id = words[0];
    ByteSequence key = bytes(words[2]);
    int number = words.length > 3 ? Integer.parseInt(words[3]) : 0;
    try {
      switch (words[1]) {
        case "put" -> {
          var answer = client.getKVClient().put(key, bytes("x".repeat(number))).get();
          say(id, "ok " + answer.getHeader().getRevision());
        }
        case "watch" -> follow(client, id, key, 0);
        case "slow-watch" -> follow(connect(), id, key, number);
        case "register" -> withLease(id, number, lease ->
            client.getKVClient().put(key, bytes(""), PutOption.builder().withLeaseId(lease).build()));
        case "lock" -> withLease(id, number, lease -> client.getLockClient().lock(key, lease));
        case "release" -> {
          releases.remove(words[2]).close();
          say(id, "ok");
        }
        default -> throw new IllegalArgumentException("there is no command " + words[1]);
      }
    } catch (Exception error) {
      sayError(id, error);
    }
  }

  static void follow(Client etcd, String id, ByteSequence key, int pauseSeconds) {
    var pause = new AtomicInteger(pauseSeconds);
    var watcher = new CompletableFuture<Watch.Watcher>();
    releases.put(id, () -> watcher.get().close());
    var listener = Watch.listener(
        (WatchResponse response) -> {
          if (response.isCreatedNotify()) say(id, "ok");
          for (var event : response.getEvents()) {
            say(id, "event " + event.getKeyValue().getModRevision());
            sleep(pause.getAndSet(0));
          }
        },
        error -> sayError(id, error),
        () -> sayUnlessReleased(id, "the watch has ended"));
    var options = WatchOption.builder().withCreateNotify(true).build();
    watcher.complete(etcd.getWatchClient().watch(key, options, listener));
  }

  /** Keeps what `take` attaches to a lease until it is released. */
  static void withLease(String id, int ttl, LongFunction<CompletableFuture<?>> take) throws Exception {
    var leases = client.getLeaseClient();
    long lease = leases.grant(ttl).get().getID();
    var observer = Observers.<LeaseKeepAliveResponse>builder()
        .onError(error -> sayUnlessReleased(id, error))
        .onCompleted(() -> sayUnlessReleased(id, "the lease has ended"))
        .build();
    var keeping = leases.keepAlive(lease, observer);
    releases.put(id, () -> {
      keeping.close();
      leases.revoke(lease).get();
    });
    take.apply(lease).get();
    say(id, "ok");
  }

  static void sleep(int seconds) {
    try {
      Thread.sleep(seconds * 1000L);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  static void sayUnlessReleased(String id, Object error) {
    if (releases.containsKey(id)) sayError(id, error);
  }

  static void sayError(String id, Object error) {
    say(id, "error " + error.toString().replace('\n', ' '));
  }

  static void say(String id, String text) {
    System.out.println(id + " " + text);
  }
}

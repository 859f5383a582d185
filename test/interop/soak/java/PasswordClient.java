import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/** Follows the steps of ../password-clients.test.ts with jetcd. Its arguments are the endpoints and the CA. */
public class PasswordClient {
  static final String PREFIX = "größe/键/";
  static final int CONCURRENT_PUTS = 300;
  static final BufferedReader stdin = new BufferedReader(new InputStreamReader(System.in, UTF_8));
  static final BlockingQueue<ByteSequence> watched = new LinkedBlockingQueue<>();

  static KV kv;

  public static void main(String[] args) {
    try {
      run(args);
      System.exit(0);
    } catch (Throwable error) {
      error.printStackTrace();
      System.exit(1); // the client's threads would keep the process alive
    }
  }

  static void run(String[] args) throws Exception {
    // The password is hard-coded because Java decodes arguments and environment variables using the locale.
    Client client = Client.builder()
        .endpoints(args[0].split(","))
        .user(bytes("shop"))
        .password(bytes("pässwörd 密码"))
        .sslContext(tls -> tls.trustManager(new File(args[1])))
        .build();
    kv = client.getKVClient();
    watchFrom(client, putConcurrently("start") + 1);

    ask("restart the leader");
    awaitService();
    putAndWatch("restart");

    ask("lose the quorum");
    expect(!canRead(), "a read succeeded without a quorum");
    ask("restore the quorum");
    awaitService();
    putAndWatch("quorum");

    // jetcd does not log in again for a watch.
    ask("invalidate the login");
    putConcurrently("login");
  }

  static void watchFrom(Client client, long revision) {
    client.getWatchClient().watch(
        bytes(PREFIX + 0),
        WatchOption.builder().withRevision(revision).build(),
        response -> response.getEvents().forEach(event -> watched.add(event.getKeyValue().getValue())),
        error -> {
          System.err.println("the watch failed: " + error);
          // If grpc-java writes to the socket of a node that was just killed, it reports UNKNOWN, which jetcd does not
          // retry. jetcd must recover from any other error by itself.
          if ("channel closed".equals(error.getMessage())) watchFrom(client, revision);
        });
  }

  /** Allows no failure, and returns the revision after the last put. */
  static long putConcurrently(String round) throws Exception {
    var puts = IntStream.range(0, CONCURRENT_PUTS).mapToObj(at -> kv.put(bytes(PREFIX + at), valueOf(round)));
    CompletableFuture.allOf(puts.toArray(CompletableFuture[]::new)).get(60, SECONDS);
    var listed = kv.get(bytes(PREFIX), GetOption.builder().isPrefix(true).build()).get(60, SECONDS);
    long written = listed.getKvs().stream().filter(item -> item.getValue().equals(valueOf(round))).count();
    expect(written == CONCURRENT_PUTS, written + " keys have the value of " + round);
    return listed.getHeader().getRevision();
  }

  static void putAndWatch(String round) throws Exception {
    putConcurrently(round);
    ByteSequence value;
    do {
      value = watched.poll(60, SECONDS);
      expect(value != null, "the watch has missed " + round);
    } while (!value.equals(valueOf(round)));
  }

  static void awaitService() throws InterruptedException {
    while (!canRead()) Thread.sleep(50);
  }

  static boolean canRead() throws InterruptedException {
    try {
      kv.get(bytes(PREFIX)).get(1, SECONDS);
      return true;
    } catch (ExecutionException | TimeoutException error) {
      return false;
    }
  }

  /** Has the test do something to the cluster, and waits for the line that says it is done. */
  static void ask(String step) throws Exception {
    System.out.println(step);
    expect(stdin.readLine() != null, "the test has ended");
  }

  static void expect(boolean holds, String failure) {
    if (!holds) throw new AssertionError(failure);
  }

  static ByteSequence valueOf(String round) {
    return bytes("wert 值 🙂 " + round);
  }

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}

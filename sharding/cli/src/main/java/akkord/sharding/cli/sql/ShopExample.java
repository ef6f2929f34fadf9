package akkord.sharding.cli.sql;

import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProducerMethods;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import akkord.sharding.client.ServerRefusedException;
import io.grpc.Status;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Writes a shop's events, has a named live query count them, and prints its results as they are written. */
public final class ShopExample {

    private static final String EVENTS = "shop_events";
    private static final String FIGURES = "shop_figures";

    private static final String LIVE_QUERY = """
            CREATE LIVE QUERY shop_figures WITH (start = 'now', lateness = '300 ms') AS
            SELECT window_end,
                   count(*) FILTER (WHERE type = 'signup') AS new_users,
                   count(DISTINCT user_id)                 AS active_users,
                   sum(quantity)                           AS goods_sold
            FROM hop(shop_events, _timestamp, interval '10 seconds', interval '5 minutes')
            GROUP BY window_end""";

    private static final String IN_THE_CONSOLE = "SUBSCRIBE WITH (start = 'earliest')\n"
            + "SELECT window_end::timestamptz, new_users, active_users, goods_sold FROM shop_figures";

    private static final String DROP = "DROP LIVE QUERY IF EXISTS shop_figures";

    /** Keeps a little more than a window. */
    private static final Map<String, String> RETENTION = Map.of("retention.ms", "420000", "segment.bytes", "67108864");

    private static final int TICK_MILLIS = 40;
    private static final int BATCH_EVENTS_MAX = 4000;

    /** Enough for every field to occur before the live query looks for its columns. */
    private static final int FIRST_EVENTS = 2000;

    private final int rate;
    private final int seconds;
    private final PrintWriter out;
    private final ShopEvents events;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private boolean hasShownLink;

    public ShopExample(int rate, int seconds, PrintWriter out) {
        this.rate = rate;
        this.seconds = seconds;
        this.out = out;
        events = new ShopEvents(rate);
    }

    /** Any thread. */
    public void stop() {
        stopped.countDown();
    }

    public void run(AkkordClient client) throws InterruptedException {
        createTopic(client);
        produce(client, FIRST_EVENTS);
        execute(client, DROP);
        out.println(LIVE_QUERY + ";\n");
        out.flush();
        execute(client, LIVE_QUERY);
        try (AnswerStream<SqlRequest, SqlResponse> figures =
                client.sql(request("SUBSCRIBE SELECT _value FROM " + FIGURES))) {
            long start = System.nanoTime();
            long written = 0;
            for (double elapsed = 0; elapsed < seconds; elapsed = (System.nanoTime() - start) / 1e9) {
                int due = (int) Math.min(BATCH_EVENTS_MAX, (long) (elapsed * rate) - written);
                written += produce(client, due);
                while (figures.hasNext()) print(client, checked(figures.next()));
                if (stopped.await(due < BATCH_EVENTS_MAX ? TICK_MILLIS : 0, TimeUnit.MILLISECONDS)) break;
            }
            execute(client, DROP);
        } catch (ServerRefusedException | CommandFailedException failure) {
            // Ctrl-C reaches the example's own node too.
            if (stopped.getCount() > 0) throw failure;
        }
    }

    private int produce(AkkordClient client, int count) throws InterruptedException {
        if (count == 0) return 0;
        ProduceRequest.Builder request = ProduceRequest.newBuilder().setTopic(EVENTS);
        long now = System.currentTimeMillis();
        for (int i = 0; i < count; i++) request.addRecords(events.next(now));
        var response = client.call(ProducerMethods.PRODUCE, request.build());
        if (response.hasError()) throw ServerRefusedException.of(response.getError());
        return count;
    }

    private void print(AkkordClient client, SqlResponse response) {
        if (!response.hasRows()) return;
        if (!hasShownLink)
            out.println("In the console: http://" + client.server() + "/#/sql?q="
                    + URLEncoder.encode(IN_THE_CONSOLE, StandardCharsets.UTF_8) + "\n");
        hasShownLink = true;
        response.getRows()
                .getRowsList()
                .forEach(row -> out.println(row.getValues(0).getText()));
        out.flush();
    }

    private static void createTopic(AkkordClient client) throws InterruptedException {
        try {
            client.call(
                    TopicsMethods.CREATE,
                    CreateTopicRequest.newBuilder()
                            .setName(EVENTS)
                            .setPartitions(4)
                            .putAllConfig(RETENTION)
                            .build());
        } catch (ServerRefusedException refused) {
            if (refused.code() != Status.Code.ALREADY_EXISTS) throw refused;
        }
    }

    private static void execute(AkkordClient client, String statement) throws InterruptedException {
        try (AnswerStream<SqlRequest, SqlResponse> responses = client.sql(request(statement))) {
            while (!checked(responses.next()).hasDone()) continue;
        }
    }

    private static SqlRequest request(String statement) {
        return SqlRequest.newBuilder().setStatement(statement).build();
    }

    private static SqlResponse checked(@org.jspecify.annotations.Nullable SqlResponse response) {
        if (response == null) throw new CommandFailedException("The node has ended the statement.");
        if (response.hasError())
            throw new CommandFailedException(response.getError().getMessage());
        return response;
    }
}

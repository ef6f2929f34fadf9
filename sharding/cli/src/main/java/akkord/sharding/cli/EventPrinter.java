package akkord.sharding.cli;

import akkord.protocol.grpc.v1.ClusterEvent;
import akkord.protocol.grpc.v1.WatchClusterRequest;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.OutputFormat;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Prints the cluster's events as they arrive, one per line.
 *
 * @param isWanted selects the events to print
 * @param words formats the text after the timestamp
 */
public record EventPrinter(
        OutputFormat output, Predicate<ClusterEvent> isWanted, Function<ClusterEvent, String> words) {

    /**
     * Prints until interrupted, until the node ends the stream, or until the output is closed.
     *
     * @param last how many past events to request first
     * @param max the maximum number of lines
     */
    public void print(Connection connection, int last, long max, PrintWriter out) throws InterruptedException {
        try (AkkordClient client = connection.open();
                AnswerStream<WatchClusterRequest, ClusterEvent> events = client.watch(last);
                InterruptHook interrupt = InterruptHook.calls(events::close)) {
            for (long printed = 0; printed < max; ) {
                ClusterEvent event = events.next();
                if (event == null) return;
                if (!isWanted.test(event)) continue;
                printed++;
                out.println(line(event));
                // println ignores a closed pipe; checkError flushes and reports it.
                if (out.checkError()) return;
            }
        }
    }

    private String line(ClusterEvent event) {
        if (output == OutputFormat.JSON) return MessageJson.of(event);
        return Instant.ofEpochMilli(event.getTimestampMs()) + "  " + words.apply(event);
    }
}

package akkord.sharding.cli.cluster;

import akkord.protocol.grpc.v1.BalanceLoad;
import akkord.protocol.grpc.v1.BalanceMove;
import akkord.protocol.grpc.v1.BalanceNode;
import akkord.protocol.grpc.v1.BalancePlan;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.OutputFormat;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.cli.output.Table;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The balancer's plan: the nodes now and afterwards, the moves, and what they wait for. */
final class BalancePrinter {
    private BalancePrinter() {}

    static void print(BalancePlan plan, OutputFormat format, PrintWriter out) {
        if (format == OutputFormat.JSON) {
            out.println(MessageJson.of(plan));
            return;
        }
        printNodes(plan, out);
        if (plan.getMoveCount() == 0) out.println("No move is planned.");
        else printMoves(plan, out);
        if (plan.getPaused()) out.println("The balancer is paused until: akkord cluster balance --resume");
        else if (!plan.getWaitsFor().isEmpty())
            out.println("The load is not evened out now: " + plan.getWaitsFor() + ".");
        if (plan.getPinnedPartitions() > 0)
            out.println("Placed by hand, and left there until --unpin: "
                    + Quantities.count(plan.getPinnedPartitions(), "partition") + ".");
        plan.getObstaclesList().forEach(obstacle -> out.println("Blocked: " + obstacle + "."));
    }

    private static void printNodes(BalancePlan plan, PrintWriter out) {
        Table table = new Table("NODE", "STATE", "RACK", "LEADS", "REPLICAS", "BYTES", "TRAFFIC");
        for (BalanceNode node : plan.getNodesList())
            table.row(
                    node.getId(),
                    node.getState(),
                    node.getRack().isEmpty() ? "-" : node.getRack(),
                    change(node, BalanceLoad::getLeaders),
                    change(node, BalanceLoad::getReplicas),
                    change(node, load -> Quantities.size(load.getBytes())),
                    change(node, load -> Quantities.size(load.getBytesPerSecond()) + "/s"));
        table.print(out);
        out.println();
        out.println("The busiest node, in times the average: leaders " + peak(plan, BalanceLoad::getLeaders)
                + ", replicas " + peak(plan, BalanceLoad::getReplicas) + ", bytes " + peak(plan, BalanceLoad::getBytes)
                + ", traffic " + peak(plan, BalanceLoad::getBytesPerSecond));
    }

    private static String change(BalanceNode node, Function<BalanceLoad, Object> amount) {
        Object now = amount.apply(node.getNow());
        Object planned = amount.apply(node.getPlanned());
        return now.equals(planned) ? now.toString() : now + " -> " + planned;
    }

    private static String peak(BalancePlan plan, ToLongFunction<BalanceLoad> amount) {
        var all = plan.getNodesList().stream()
                .filter(node -> node.getState().equals("up"))
                .map(BalanceNode::getNow)
                .mapToLong(amount)
                .summaryStatistics();
        return all.getSum() == 0 ? "-" : String.format(Locale.ROOT, "%.2f", all.getMax() / all.getAverage());
    }

    private static void printMoves(BalancePlan plan, PrintWriter out) {
        Table table = new Table("PARTITION", "FROM", "TO", "TO COPY", "STATE", "WHY");
        for (BalanceMove move : plan.getMovesList())
            table.row(
                    move.getTopic() + "-" + move.getPartition(),
                    move.getReplicasList(),
                    move.getTargetList(),
                    Quantities.size(move.getBytes()),
                    move.getUnderWay() ? "under way" : "planned",
                    move.getReason());
        out.println();
        table.print(out);
        if (plan.getMoveCount() > plan.getMovesCount()) out.println("...");
        out.println();
        out.println((plan.getComplete() ? "" : "More than ") + Quantities.count(plan.getMoveCount(), "move") + ", "
                + Quantities.size(plan.getBytes()) + " to copy, at least " + duration(plan.getDurationMillis()) + ".");
    }

    private static String duration(long millis) {
        Duration time = Duration.ofMillis(Math.max(1_000, millis));
        if (time.toMinutes() < 2) return time.toSeconds() + " s";
        return time.toHours() < 2 ? time.toMinutes() + " min" : time.toHours() + " h " + time.toMinutesPart() + " min";
    }
}

package akkord.protocol.engine;

import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.engine.TargetTopic;
import akkord.protocol.grpc.v1.ProduceRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A named live query in a {@link MemoryNode}, which writes into the topic {@code out} and commits as a node does. */
final class NamedQuery {

    final RunStatement.Builder statement = RunStatement.newBuilder();
    private final MemoryNode node;
    private final List<ProduceRequest> uncommitted = new ArrayList<>();
    private BooleanSupplier isKilled = () -> false;
    private boolean isFinished;

    NamedQuery(MemoryNode node, String select) {
        this.node = node;
        statement.getRequestBuilder().setStatement(select);
        statement.getLiveBuilder().setFromEarliest(true).setIdleMs(3_600_000);
        statement
                .getTargetBuilder()
                .setName("out")
                .setId("id")
                .setStateTopic("totals")
                .setResults(target("out"))
                .setErrors(target("errors"));
        node.topic("totals");
    }

    private TargetTopic.Builder target(String name) {
        node.topic(name);
        return TargetTopic.newBuilder()
                .setName(name)
                .setPartitions(1)
                .setBatchBytesMax(1 << 20)
                .setBeforeMsMax(Long.MAX_VALUE);
    }

    /** Has the next run read the records of the topic {@code errors} again, as RETRY does. */
    void retry() {
        statement
                .getTargetBuilder()
                .setRetry(LiveCheckpoint.newBuilder()
                        .setTopicId("errors")
                        .addReadBelow(node.log("errors").size()));
    }

    /** Declares the columns of the query's first topic, as CREATE TABLE and ALTER LIVE QUERY do. */
    void declare(String columns) {
        statement.getCheckpointBuilder().getColumnsBuilder(0).setDeclaredColumns(columns);
    }

    /** Ends a run, and drops its open transaction, at each write or commit for which the condition holds. */
    void killWhen(BooleanSupplier condition) {
        isKilled = condition;
    }

    /** Starts from the last checkpoint. Takes the next step each time that the query waits for input, and stops it after the last. */
    void run(Runnable... steps) {
        Deque<Runnable> left = new ArrayDeque<>(List.of(steps));
        for (isFinished = false; !isFinished; uncommitted.clear()) node.run(statement, output -> observe(output, left));
    }

    private boolean observe(FromEngine output, Deque<Runnable> steps) {
        if ((output.hasWrite() || output.hasCheckpoint()) && isKilled.getAsBoolean()) return false;
        if (output.hasWrite()) uncommitted.add(output.getWrite());
        if (output.hasCheckpoint()) {
            uncommitted.forEach(
                    request -> request.getRecordsList().forEach(record -> node.append(request.getTopic(), record)));
            uncommitted.clear();
            statement.setCheckpoint(output.getCheckpoint());
            node.topic("out").setKeyColumn(output.getCheckpoint().getTableKey());
        }
        boolean awaitsInput = output.getCall().getFetch().getMaxBytes() == 1;
        isFinished = awaitsInput && steps.isEmpty();
        if (awaitsInput && !isFinished) steps.remove().run();
        return !isFinished;
    }
}

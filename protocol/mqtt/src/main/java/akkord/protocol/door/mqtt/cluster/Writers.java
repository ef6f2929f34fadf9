package akkord.protocol.door.mqtt.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.grpc.v1.FencingToken;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.EventLoops;
import akkord.protocol.services.client.Appender;
import akkord.protocol.services.client.Appender.Write;
import akkord.protocol.services.client.CallFailure;
import com.google.common.collect.Lists;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Passes MQTT's records to the {@link Appender}, while the node has its lease and their connection is not taken over. Any thread. */
final class Writers implements Appender.Gate<Writers.Sender> {

    static final Outcome.Unknown TAKEN_OVER =
            new Outcome.Unknown("this connection was taken over, or an earlier write of it has failed");
    static final Outcome.Unknown STATE_UNREADABLE =
            new Outcome.Unknown("this node cannot read " + MqttTopics.STATE + " or reach a partition's leader now");

    /**
     * @param name the MQTT topic whose older values the write must follow, if any
     * @param order adds a record's predecessors, once the {@link ReadIndex} has found them
     */
    record Sender(Lane lane, @Nullable String name, UnaryOperator<LogRecord> order) {}

    private final Function<List<String>, CompletableFuture<Void>> readIndex;
    private final MetadataCache metadata;
    private final MqttSettings settings;
    private final StateLease lease;
    private final WriterFences fences;
    private final Executor executor;
    private final Appender<Sender> appender;

    Writers(
            Appender.Store store,
            MetadataCache metadata,
            MqttSettings settings,
            Executor executor,
            StateLease lease,
            WriterFences fences,
            Function<List<String>, CompletableFuture<Void>> readIndex) {
        this.readIndex = readIndex;
        this.fences = fences;
        this.lease = lease;
        this.metadata = metadata;
        this.settings = settings;
        this.executor = EventLoops.ofDoorOr(executor);
        // After a failure the partition has been unavailable for as long as a write may take.
        appender = new Appender<>(
                store, this, settings.batchBytesMax(), Appender.AfterFailure.FAIL_WAITING, this.executor);
    }

    static Outcome outcome(CallFailure failure) {
        if (!failure.refusesRecord()) return new Outcome.Unknown(failure.getMessage());
        ReasonCode code = failure.is(ErrorCode.INVALID_RECORD)
                ? ReasonCode.PAYLOAD_FORMAT_INVALID
                : ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR;
        return new Outcome.Refused(
                new Reason(failure.isTooLarge() ? ReasonCode.QUOTA_EXCEEDED : code, failure.getMessage()));
    }

    static Outcome missing(String topic) {
        return new Outcome.Refused(new Reason(
                ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
                "the route's topic " + topic + " does not exist; create it, or run `akkord mqtt route remove`"));
    }

    /** Never creates a topic: one that is made on first use would have the wrong settings. */
    void write(TopicPartition partition, List<LogRecord> records, Lane lane, Consumer<Outcome> done) {
        write(partition, records, new Sender(lane, null, UnaryOperator.identity()), done);
    }

    /** Completes when the records are committed. Fails with UNAVAILABLE. */
    CompletionStage<Void> commit(TopicPartition partition, List<LogRecord> records) {
        CompletableFuture<Outcome> written = new CompletableFuture<>();
        write(partition, records, new Lane(), written::complete);
        return written.thenAccept(outcome -> {
            if (outcome instanceof Outcome.Written) return;
            String why = outcome instanceof Outcome.Refused refused
                    ? refused.reason().text()
                    : ((Outcome.Unknown) outcome).why();
            throw Status.UNAVAILABLE
                    .withDescription("cannot write to " + partition.topic() + ": " + why)
                    .asRuntimeException();
        });
    }

    void write(TopicPartition partition, List<LogRecord> records, Sender sender, Consumer<Outcome> done) {
        Lane lane = sender.lane;
        String topic = partition.topic();
        if (lane.isBroken) done.accept(new Outcome.Unknown("an earlier write of this connection has failed"));
        else if (metadata.image().topics().containsKey(topic))
            appender.append(partition, sender, records, (offset, failure) -> {
                Outcome outcome = failure == null ? new Outcome.Written(offset) : outcome(CallFailure.of(failure));
                if (outcome instanceof Outcome.Unknown) {
                    lane.isBroken = true;
                    fences.forgetToken(partition);
                }
                done.accept(outcome);
            });
        else if (List.of(MqttTopics.STATE, MqttTopics.RETAINED, settings.defaultTopic())
                .contains(topic)) {
            lane.isBroken = true;
            done.accept(new Outcome.Unknown("topic " + topic + " was deleted; the next CONNECT creates it again"));
        } else done.accept(missing(topic));
    }

    /** See {@link ReadIndex#await}. */
    CompletableFuture<Void> awaitOlderValues(List<String> names) {
        return readIndex.apply(names);
    }

    WriterFences fences() {
        return fences;
    }

    @Override
    public Appender.Fence fence(TopicPartition partition, List<Write<Sender>> batch) {
        if (partition.topic().equals(MqttTopics.STATE)) return Appender.Fence.NONE;
        return fence(partition, () -> {
            for (Write<Sender> write : batch) if (!write.sender().lane.mayWrite.getAsBoolean()) return false;
            return true;
        });
    }

    Appender.Fence fence(TopicPartition partition, BooleanSupplier mayWrite) {
        return isRetry -> {
            if (isRetry) fences.forgetToken(partition);
            return awaitSessions(partition).thenApply(token -> {
                if (!mayWrite.getAsBoolean()) throw unavailable(TAKEN_OVER);
                return token;
            });
        };
    }

    /**
     * Completes when the node knows enough to check the senders. With a token, the lease only keeps a woken node from putting an ended
     * connection's message into a batch, which would then fail for all its senders.
     */
    private CompletionStage<Optional<FencingToken>> awaitSessions(TopicPartition partition) {
        if (partition.topic().equals(MqttTopics.STATE)) return completedFuture(Optional.empty());
        if (partition.topic().equals(MqttTopics.RETAINED)) return lease.await().thenApply(held -> Optional.empty());
        return lease.awaitBriefly()
                .thenCompose(recent -> fences.token(partition))
                .thenApply(Optional::of);
    }

    @Override
    public CompletionStage<List<Write<Sender>>> admit(TopicPartition partition, List<Write<Sender>> batch) {
        List<String> names = new ArrayList<>();
        for (Write<Sender> write : batch) if (write.sender().name != null) names.add(write.sender().name);
        CompletableFuture<?> held = awaitOlderValues(names).thenCompose(read -> awaitSessions(partition));
        return held.handleAsync(
                (renewed, failure) -> {
                    if (failure != null) throw unavailable(STATE_UNREADABLE);
                    List<Write<Sender>> admitted = new ArrayList<>(batch.size());
                    for (Write<Sender> write : batch) {
                        if (!write.sender().lane.isBroken
                                && write.sender().lane.mayWrite.getAsBoolean()) admitted.add(write);
                        else write.fail(unavailable(TAKEN_OVER));
                    }
                    return admitted;
                },
                held.isDone() ? Runnable::run : executor);
    }

    @Override
    public List<LogRecord> records(Write<Sender> write) {
        Sender sender = write.sender();
        return sender.name == null ? write.records() : Lists.transform(write.records(), sender.order::apply);
    }

    @Override
    public Appender.Linger linger(String topic) {
        // A session that has stored its state seldom does so again at once.
        return topic.equals(MqttTopics.STATE) ? Appender.Linger.FOR_BATCHES : Appender.Linger.FOR_SENDERS;
    }

    @Override
    public long addedBytes(TopicPartition partition, Sender sender) {
        if (sender.name == null) return 0;
        boolean isRouted = !partition.topic().equals(settings.defaultTopic());
        return headerBytes(partition.topic()) + (isRouted ? headerBytes(settings.defaultTopic()) : 0);
    }

    private int headerBytes(String name) {
        TopicImage topic = metadata.image().topics().get(name);
        int count = topic == null ? 0 : topic.partitions().size();
        return count > settings.orderedPartitionsMax() ? 0 : count * PublisherOrder.PREDECESSOR_BYTES;
    }

    private static RefusedException unavailable(Outcome.Unknown outcome) {
        return new RefusedException(ErrorCode.LEADER_NOT_AVAILABLE, outcome.why());
    }
}

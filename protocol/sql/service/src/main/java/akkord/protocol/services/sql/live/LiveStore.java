package akkord.protocol.services.sql.live;

import akka.pattern.Patterns;
import akka.stream.javadsl.Sink;
import akkord.protocol.config.TopicName;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.engine.LiveDefinition;
import akkord.protocol.grpc.engine.LiveStatus;
import akkord.protocol.grpc.v1.BeginTransactionRequest;
import akkord.protocol.grpc.v1.CommitTransactionRequest;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.Producer;
import akkord.protocol.grpc.v1.QueriedTopic;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.grpc.v1.QueryProgress;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.Transaction;
import akkord.protocol.grpc.v1.Transactions;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.time.Backoff;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The compacted internal topic with the definition and the status of each named live query. Its methods block. */
final class LiveStore {

    static final TopicPartition DEFINITIONS = new TopicPartition(TopicName.LIVE_QUERIES, 0);
    static final TopicPartition STATUSES = new TopicPartition(TopicName.LIVE_QUERIES, 1);

    private static final Logger LOG = LoggerFactory.getLogger(LiveStore.class);

    /** Small segments, because each start of a query reads all statuses that are not yet compacted. */
    private static final Map<String, String> CONFIG = Map.of(
            "cleanup.policy",
            "compact",
            "segment.bytes",
            "4194304",
            "max.message.bytes",
            "4194304",
            "delete.retention.ms",
            "3600000");

    /** A lost node's open transaction holds back the readers of its partitions until it is fenced, or for this long. */
    private static final int TRANSACTION_MILLIS = 60_000;

    private static final int LEADER_ATTEMPTS = 150;
    private static final int POLL_MILLIS = 200;

    /** How long a change of definitions is repeated while those of other nodes fence it. */
    private static final Duration CHANGE_WITHIN = Duration.ofSeconds(60);

    private static final int CHANGE_PAUSE_MILLIS_MAX = 1000;

    /** Keeps this node's changes of definitions from fencing each other. */
    private final Lock changing = new ReentrantLock(true);

    private final LiveContext context;

    LiveStore(LiveContext context) {
        this.context = context;
    }

    /** @throws InterruptedException also for a stage that goes on */
    static <T> T await(CompletionStage<T> stage) throws InterruptedException {
        try {
            return stage.toCompletableFuture().get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof SqlFailure known ? known : CallFailure.of(failed);
        }
    }

    boolean exists() {
        return context.metadata()
                .image()
                .topic(TopicName.LIVE_QUERIES)
                .filter(TopicImage::internal)
                .isPresent();
    }

    void create() throws InterruptedException {
        if (!exists()
                && !await(context.creation().internal(TopicName.LIVE_QUERIES, 2, CONFIG))
                        .internal())
            throw new SqlFailure(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "live queries need the name of the topic " + TopicName.LIVE_QUERIES + ": delete that topic");
    }

    /** Includes every change whose commit was confirmed before the call. */
    Map<String, LiveDefinition> definitions() throws InterruptedException {
        Map<String, LiveDefinition> definitions = read(DEFINITIONS, LiveDefinition.parser(), true);
        definitions.replaceAll((name, stored) -> OldDialect.pause(stored));
        return definitions;
    }

    /** @param isExact whether to wait for the open transactions, behind which a confirmed commit may be */
    Map<String, LiveStatus> statuses(boolean isExact) throws InterruptedException {
        return read(STATUSES, LiveStatus.parser(), isExact);
    }

    /** Changes whenever the definitions do. */
    long definitionsEnd() throws InterruptedException {
        return bounds(DEFINITIONS).highWatermark();
    }

    /** Fences the query's runner, wherever it is, and aborts its open transaction. */
    Writer writerOf(String query) throws InterruptedException {
        return new Writer(TopicName.LIVE_QUERIES + "/" + query);
    }

    @FunctionalInterface
    interface Change {
        void write(Writer writer) throws InterruptedException;
    }

    /** Writes and commits a change of definitions. It fences any that another node has in progress, so changes happen one after the other. */
    void changeDefinitions(Change change) throws InterruptedException {
        changing.lockInterruptibly();
        try {
            commitAs(TopicName.LIVE_QUERIES, change);
        } finally {
            changing.unlock();
        }
    }

    /** Fences the query's runner, which fences this writer in turn until it sees that it must stop. Then writes and commits the change. */
    void fence(String query, Change change) throws InterruptedException {
        commitAs(TopicName.LIVE_QUERIES + "/" + query, change);
    }

    /** Repeats a transaction that was fenced. The pauses are random and grow, so that two nodes do not fence each other for ever. */
    private void commitAs(String transactionalId, Change change) throws InterruptedException {
        long deadline = System.nanoTime() + CHANGE_WITHIN.toNanos();
        Backoff backoff = new Backoff(1, CHANGE_PAUSE_MILLIS_MAX);
        for (long pauseMillis = POLL_MILLIS / 2; ; pauseMillis = backoff.after(pauseMillis)) {
            try {
                Writer writer = new Writer(transactionalId);
                change.write(writer);
                if (writer.hasWritten) writer.commit();
                return;
            } catch (CallFailure failure) {
                if (!failure.isRetriable() && failure.code() != Status.Code.FAILED_PRECONDITION) throw failure;
                if (System.nanoTime() - deadline > 0)
                    throw new SqlFailure(
                            SqlState.SYSTEM_ERROR,
                            "the change of the live query could not be confirmed; see SHOW LIVE QUERIES, and try again: "
                                    + failure.getMessage());
            }
            TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextLong(pauseMillis + 1));
        }
    }

    private <V> Map<String, V> read(TopicPartition partition, Parser<V> parser, boolean isExact)
            throws InterruptedException {
        Map<String, V> values = new TreeMap<>();
        if (!exists()) return values;
        TopicCalls.Bounds bounds = bounds(partition);
        long end = isExact ? committedEnd(partition) : bounds.end();
        long deadline =
                System.nanoTime() + Duration.ofMillis(2 * TRANSACTION_MILLIS).toNanos();
        for (long offset = bounds.start(); offset < end; ) {
            if (System.nanoTime() - deadline > 0)
                throw new SqlFailure(
                        SqlState.SYSTEM_ERROR,
                        "the topic " + TopicName.LIVE_QUERIES + " has a transaction that does not end");
            FetchRequest.Builder request = FetchRequest.newBuilder()
                    .setMaxWaitMs(POLL_MILLIS)
                    .addPartitions(TopicCalls.from(partition, TopicCalls.at(offset)));
            for (PartitionRecords answer : await(new TopicCalls(context.own()).fetch(request))) {
                if (answer.hasError()) throw CallFailure.of(answer.getError());
                answer.getRecordsList().forEach(record -> apply(record, parser, values));
                offset = answer.getNextOffset();
            }
        }
        return values;
    }

    private static <V> void apply(FetchedRecord record, Parser<V> parser, Map<String, V> values) {
        try {
            if (record.hasValue()) values.put(record.getKey().toStringUtf8(), parser.parseFrom(record.getValue()));
            else values.remove(record.getKey().toStringUtf8());
        } catch (InvalidProtocolBufferException foreign) {
            LOG.warn(
                    "skipping the record at offset {} of {}, which no node has written",
                    record.getOffset(),
                    TopicName.LIVE_QUERIES);
        }
    }

    /** Waits out a change of leader. */
    private TopicCalls.Bounds bounds(TopicPartition partition) throws InterruptedException {
        TopicCalls topics = new TopicCalls(context.own());
        return Objects.requireNonNull(
                retried(() -> topics.allBounds(List.of(partition))).get(partition));
    }

    /**
     * The high watermark. A new leader that still waits for its replicas gives a fetch an older one after two seconds, which would
     * hide the last checkpoints. A query is refused until the leader knows it.
     */
    private long committedEnd(TopicPartition partition) throws InterruptedException {
        QueryRequest beyondTheEnd = QueryRequest.newBuilder()
                .addTopics(QueriedTopic.newBuilder().setName(partition.topic()).addPartitions(partition.partition()))
                .setFromOffset(Long.MAX_VALUE)
                .setUncommitted(true)
                .build();
        QueryProgress progress = retried(() ->
                        context.own().service(Query.class).query(beyondTheEnd).runWith(Sink.head(), context.system()))
                .getProgress(0);
        if (progress.hasError()) throw CallFailure.of(progress.getError());
        return progress.getBelowOffset();
    }

    private <T> T retried(Callable<CompletionStage<T>> call) throws InterruptedException {
        return await(Patterns.retry(call, LEADER_ATTEMPTS, Duration.ofMillis(POLL_MILLIS), context.system()));
    }

    /** One transactional producer with the node's rights. After a failure it is not used again. */
    final class Writer {

        private final Transactions transactions = context.own().service(Transactions.class);
        private final Producer producer = context.own().service(Producer.class);
        private Transaction transaction;
        private boolean hasWritten;

        private Writer(String transactionalId) throws InterruptedException {
            transaction = await(transactions.begin(BeginTransactionRequest.newBuilder()
                            .setTransactionalId(transactionalId)
                            .setTimeoutMs(TRANSACTION_MILLIS)
                            .build()))
                    .getTransaction();
        }

        /** @param value null deletes the name */
        void put(TopicPartition partition, String name, @Nullable Message value) throws InterruptedException {
            NewRecord.Builder record = NewRecord.newBuilder().setKey(ByteString.copyFromUtf8(name));
            if (value != null) record.setValue(value.toByteString());
            write(ProduceRequest.newBuilder()
                    .setTopic(partition.topic())
                    .setPartition(partition.partition())
                    .addRecords(record));
        }

        void write(ProduceRequest.Builder request) throws InterruptedException {
            ProduceResponse response = await(producer.produce(
                    request.setExistingTopic(true).setTransaction(transaction).build()));
            if (response.hasError()) throw CallFailure.of(response.getError());
            transaction = response.getTransaction();
            hasWritten = true;
        }

        void commit() throws InterruptedException {
            transaction = await(transactions.commit(CommitTransactionRequest.newBuilder()
                            .setTransaction(transaction)
                            .build()))
                    .getNext();
        }
    }
}

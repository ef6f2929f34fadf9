package akkord.protocol.services.produce;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Scheduler;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.call.CallKind;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.config.SchemaValidation;
import akkord.protocol.controller.ProducerIds;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.BatchesAppended;
import akkord.protocol.grpc.v1.BatchesPart;
import akkord.protocol.grpc.v1.FenceRequest;
import akkord.protocol.grpc.v1.FenceResponse;
import akkord.protocol.grpc.v1.FencingToken;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.BatchBytes;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.services.access.ShortCalls;
import akkord.protocol.services.client.Appender;
import akkord.protocol.services.client.OwnWrites;
import akkord.protocol.services.common.LeaderWatch;
import akkord.protocol.services.common.LocalLeaders;
import akkord.protocol.services.common.RecordProtos;
import akkord.protocol.services.common.TopicConfigs;
import akkord.protocol.services.payload.PayloadContext;
import akkord.protocol.services.payload.SchemaEnforcer;
import akkord.protocol.services.produce.RemoteProduce.Way;
import akkord.protocol.services.transaction.RetriedAppends;
import akkord.protocol.services.transaction.TransactionPosition;
import akkord.protocol.services.transaction.TransactionsSettings;
import akkord.protocol.services.transaction.WritingCall;
import akkord.protocol.time.SteadyTime;
import com.google.common.collect.Lists;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContextExecutor;

/** Writes one request's records: sorted by partition, a message to each partition, one answer for all. */
public final class ProduceCall implements OwnWrites {

    private static final int TIMEOUT_MILLIS_DEFAULT = 30_000;

    /** The timeout for a producer id. This node usually has spare ones; otherwise it needs the controller. */
    private static final Duration ID_WITHIN = Duration.ofSeconds(1);

    /** Outlasts a change of controller. A door's write without an id fails with its leader, which ends its clients' connections. */
    private static final Duration OWN_ID_WITHIN = Duration.ofSeconds(10);

    /** For this node's metadata to become as new as the metadata that a transaction began with. */
    private static final Duration IMAGE_WITHIN = Duration.ofSeconds(5);

    private final ProduceSettings settings;
    private final ProduceContext context;
    private final TopicConfigs configs;
    private final LocalLeaders led;
    private final ShortCalls<BatchesPart, BatchesAppended> shortAppends;
    private final RemoteProduce elsewhere;
    private final ExecutionContextExecutor answering;
    private final Scheduler timers;
    private final NumberedAppends numbered;
    private final TransactionsSettings transactions;
    private final MetadataCache metadata;
    private final ProducerIds ids;
    private final Routers routers;
    private final FencingTokens tokens = new FencingTokens();
    private final FenceCalls fences;
    private final Supplier<PayloadContext> payloads;
    private final SharedProducer forwarder = new SharedProducer(this::producer);
    private final SharedProducer own = new SharedProducer(() -> producer(OWN_ID_WITHIN));
    private final CopyAppends copies;

    public ProduceCall(ActorSystem<?> system, ProduceContext context) {
        this.settings = context.settings();
        this.context = context;
        this.configs = context.configs();
        this.led = context.leaders();
        this.routers = new Routers(partition -> led.find(partition) != null);
        this.shortAppends = new ShortCalls<>(system, CallKind.APPEND, BatchesPart.parser(), BatchesAppended.parser());
        this.elsewhere = new RemoteProduce(
                context.peers(),
                shortAppends,
                new LeaderWatch(context.metadata(), led, system.executionContext()),
                settings);
        this.answering = system.executionContext();
        this.timers = system.scheduler();
        Executor blocking = system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.door-dispatcher"));
        this.numbered = new NumberedAppends(blocking, settings.batchDecompressedBytesMax());
        this.copies = new CopyAppends(context, blocking, this::appendCopies);
        this.transactions = TransactionsSettings.from(system.settings().config().getConfig("akkord.grpc.transactions"));
        this.metadata = context.metadata();
        this.ids = context.ids();
        this.fences = new FenceCalls(led, tokens, context.peers());
        this.payloads = context.payloads();
    }

    /** Fails with a {@link RefusedException} when every part of the request was refused. */
    public CompletionStage<ProduceResponse> produce(ProduceRequest request) {
        return start(request, begin(), this::appendSingle).thenCompose(answer -> answer);
    }

    @Override
    public CompletionStage<Long> append(TopicPartition partition, List<LogRecord> records) {
        return append(partition, records, Duration.ofMillis(TIMEOUT_MILLIS_DEFAULT));
    }

    public CompletionStage<Long> append(TopicPartition partition, List<LogRecord> records, Duration timeout) {
        return appendOwn(partition, records, (int) timeout.toMillis(), own::append);
    }

    @Override
    public CompletionStage<Long> append(
            TopicPartition partition, LogRecord record, long producerId, int sequence, Appender.Fence fence) {
        return appendOwn(partition, List.of(record), TIMEOUT_MILLIS_DEFAULT, (to, batch, deadlineMillis, attempt) -> {
            RecordBatch.setProducer(batch, batch.position(), producerId, (short) 0, sequence);
            return new RetriedAppends(transactions.retryAfter())
                    .append(to, deadlineMillis, new FencedAttempts(attempt::send, fence));
        });
    }

    @Override
    public CompletionStage<Long> append(TopicPartition partition, List<LogRecord> records, Appender.Fence fence) {
        return appendOwn(
                partition,
                records,
                TIMEOUT_MILLIS_DEFAULT,
                (to, batches, deadlineMillis, attempt) ->
                        own.append(to, batches, deadlineMillis, new FencedAttempts(attempt::send, fence)));
    }

    @Override
    public CompletionStage<Long> newProducerId() {
        return ids.nextWithRetries(OWN_ID_WITHIN, answering);
    }

    @Override
    public CompletionStage<Long> appendCopies(TopicPartition partition, List<LogRecord> records) {
        BatchesPart head = BatchesPart.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setCopies(true)
                .build();
        return appendOwn(
                partition,
                records,
                TIMEOUT_MILLIS_DEFAULT,
                (to, batches, deadlineMillis, unfiltered) -> new RetriedAppends(transactions.retryAfter())
                        .append(to, deadlineMillis, () -> attempt(head, batches, false, deadlineMillis)));
    }

    @Override
    public CompletionStage<FenceResponse> fence(FenceRequest request) {
        return fences.ask(request);
    }

    ShortCalls<BatchesPart, BatchesAppended> shortAppends() {
        return shortAppends;
    }

    CompletionStage<FenceResponse> fenceHere(FenceRequest request) {
        return completedFuture(request).thenCompose(fences::serve);
    }

    /** The stage may complete on a partition's thread. */
    private CompletionStage<Long> appendOwn(
            TopicPartition to, List<LogRecord> records, int timeoutMillis, Numbering numbering) {
        ProduceRequest terms = ProduceRequest.newBuilder()
                .setTopic(to.topic())
                .setPartition(to.partition())
                .setExistingTopic(true)
                .setTimeoutMs(timeoutMillis)
                .build();
        return start(terms, records, begin(), numbering, Way.FASTEST)
                .thenCompose(sent -> sent.thenApply(ProduceAnswer::firstOffset));
    }

    /** How a call writes a request with acks=all outside of transactions. See {@link StreamProducer#append}. */
    private interface Numbering {
        CompletableFuture<AppendResult> append(
                TopicPartition to, ByteBuffer batches, long deadlineMillis, Attempt attempt);
    }

    /** Sends a partition's batches once. */
    private interface Attempt extends Supplier<CompletableFuture<AppendResult>> {
        CompletableFuture<AppendResult> send(Optional<FencingToken> token);

        @Override
        default CompletableFuture<AppendResult> get() {
            return send(Optional.empty());
        }
    }

    /** A single request is numbered only if it is forwarded, so that it can follow the leader. */
    private CompletableFuture<AppendResult> appendSingle(
            TopicPartition to,
            ByteBuffer batches,
            long deadlineMillis,
            Supplier<CompletableFuture<AppendResult>> attempt) {
        return led.elsewhere(to) == null ? attempt.get() : forwarder.append(to, batches, deadlineMillis, attempt);
    }

    private static Numbering numbering(@Nullable StreamProducer producer) {
        return producer == null ? (to, batches, deadlineMillis, attempt) -> attempt.get() : producer::append;
    }

    /** The most partitions that the request writes to; 1 if its topic is not known yet. */
    int partitionsMax(ProduceRequest request) {
        if (request.hasPartition()) return 1;
        try {
            return metadata.image()
                    .topic(request.getTopic())
                    .map(topic -> Routers.partitionsMax(topic, request.getRecordsList()))
                    .orElse(1);
        } catch (RuntimeException reportedByTheWrite) {
            return 1;
        }
    }

    /** Creates the per-call state for {@link #start}. */
    WritingCall begin() {
        return WritingCall.begin(transactions);
    }

    /**
     * Creates an idempotent producer for a stream. Completes with null if no producer id is available.
     */
    CompletionStage<@Nullable StreamProducer> producer() {
        return producer(ID_WITHIN);
    }

    private CompletionStage<@Nullable StreamProducer> producer(Duration idWithin) {
        return ids.nextWithin(idWithin, answering)
                .<@Nullable StreamProducer>thenApply(
                        id -> id.isPresent() ? new StreamProducer(id.get(), transactions.retryAfter()) : null);
    }

    /** An unused producer id, unless none is available now. Never fails. */
    CompletionStage<Optional<Long>> spareProducerId() {
        return ids.nextWithin(ID_WITHIN, answering);
    }

    @Override
    public ToIntFunction<LogRecord> router(TopicImage topic) {
        return routers.of(topic);
    }

    /**
     * Completes once the records are sent to their partitions, with a stage for the response.
     *
     * @param producer the idempotent producer outside of transactions; null to write without retries
     */
    CompletionStage<CompletionStage<ProduceResponse>> start(
            ProduceRequest request, WritingCall call, @Nullable StreamProducer producer) {
        return start(request, call, numbering(producer));
    }

    private CompletionStage<CompletionStage<ProduceResponse>> start(
            ProduceRequest request, WritingCall call, Numbering numbering) {
        return start(
                        request,
                        Lists.transform(request.getRecordsList(), RecordProtos::record),
                        call,
                        numbering,
                        Way.STREAM)
                .thenApply(sent -> sent.thenApplyAsync(ProduceAnswer::response, answering));
    }

    /** @param request its own records are ignored */
    private CompletionStage<CompletionStage<ProduceAnswer>> start(
            ProduceRequest request, List<LogRecord> records, WritingCall call, Numbering numbering, Way way) {
        try {
            if (records.isEmpty()) throw new RefusedException(ErrorCode.INVALID_REQUEST, "the request has no records");
            Acks acks = check(request);
            return topic(request)
                    .thenCompose(topic -> validated(topic, records))
                    .thenApply(topic -> append(topic, request, records, acks, call, numbering, way));
        } catch (RefusedException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    /** A transaction spreads records by the metadata that it began with, so an older image must catch up first. */
    private CompletionStage<TopicImage> topic(ProduceRequest request) {
        Supplier<CompletionStage<TopicImage>> topic =
                () -> context.topic(request.getTopic(), request.getExistingTopic());
        if (!request.hasTransaction()) return topic.get();
        long version = TransactionPosition.of(request.getTransaction()).imageVersion();
        if (metadata.image().version() >= version) return topic.get();
        return metadata.await(image -> image.version() >= version, IMAGE_WITHIN)
                .thenComposeAsync(image -> topic.get(), answering);
    }

    /** Refuses the whole request before any record has a sequence number. A stream starts its next request only afterwards. */
    private CompletionStage<TopicImage> validated(TopicImage topic, List<LogRecord> records) {
        SchemaValidation validation = SchemaValidation.of(topic.config());
        if (validation == null) return CompletableFuture.completedFuture(topic);
        return new SchemaEnforcer(payloads.get())
                .require(topic.name(), validation, records)
                .thenApplyAsync(valid -> topic, answering);
    }

    private static Acks check(ProduceRequest request) {
        Acks acks = acks(request.getAcks(), request.getAcksValue());
        if (request.hasTransaction() && acks != Acks.ALL)
            throw new RefusedException(
                    ErrorCode.INVALID_REQUIRED_ACKS, "what is written in a transaction needs ACKS_ALL");
        return acks;
    }

    static Acks acks(akkord.protocol.grpc.v1.Acks requested, int value) {
        return switch (requested) {
            case ACKS_ALL -> Acks.ALL;
            case ACKS_LEADER -> Acks.LEADER;
            case ACKS_NONE -> Acks.NONE;
            case UNRECOGNIZED ->
                throw new RefusedException(
                        ErrorCode.INVALID_REQUIRED_ACKS, "there is no acks " + value + ": 0 all, 1 leader, 2 none");
        };
    }

    /** Protobuf's uint32 comes as an int: what is above 2^31 would be negative. */
    static long timeoutMillis(int requested) {
        return requested == 0 ? TIMEOUT_MILLIS_DEFAULT : Integer.toUnsignedLong(requested);
    }

    private CompletionStage<ProduceAnswer> append(
            TopicImage topic,
            ProduceRequest request,
            List<LogRecord> records,
            Acks acks,
            WritingCall call,
            Numbering numbering,
            Way way) {
        TransactionPosition position =
                request.hasTransaction() ? call.positions().next(request.getTransaction()) : null;
        ToIntFunction<LogRecord> router = position == null ? routers.of(topic) : routers.of(topic, position);
        ProducePlan plan = ProducePlan.of(request, records, router, configs.of(topic), System.currentTimeMillis());
        TransactionPosition behind = position == null ? null : position.number(topic, plan.batches());
        if (behind != null) call.positions().written(behind);
        long timeoutMillis = timeoutMillis(request.getTimeoutMs());
        long deadlineMillis = SteadyTime.millis() + timeoutMillis;
        Duration atMost = settings.answerSlack().plusMillis(timeoutMillis);
        Map<Integer, CompletableFuture<AppendResult>> results = new LinkedHashMap<>();
        plan.batches().forEach((number, batches) -> {
            TopicPartition partition = new TopicPartition(topic.name(), number);
            BatchesPart head = BatchesPart.newBuilder()
                    .setTopic(topic.name())
                    .setPartition(number)
                    .setAcks(request.getAcks())
                    .setTimeoutMs(request.getTimeoutMs())
                    .setTransactionalId(request.getTransaction().getTransactionalId())
                    .build();
            Attempt write = token -> attempt(
                    token.isEmpty()
                            ? head
                            : head.toBuilder().setToken(token.get()).build(),
                    batches,
                    request.getOnlyHere(),
                    deadlineMillis,
                    way);
            CompletableFuture<AppendResult> result;
            if (acks != Acks.ALL || request.getOnlyHere()) result = write.get();
            else if (position != null) result = call.appends().append(partition, deadlineMillis, write);
            else result = numbering.append(partition, batches, deadlineMillis, write);
            results.put(number, result);
        });
        CompletableFuture<Void> all = CompletableFuture.allOf(results.values().toArray(CompletableFuture[]::new));
        // orTimeout would wake the JDK's timer thread for each request.
        Cancellable timeout =
                timers.scheduleOnce(atMost, () -> all.completeExceptionally(new TimeoutException()), answering);
        return all.thenApply(done -> {
            timeout.cancel();
            return new ProduceAnswer(request, plan, acks, results, behind);
        });
    }

    /** Sends batches once, to their partition on this node or to its leader. See {@link ForwardedBatches} for the parameters. */
    CompletableFuture<AppendResult> attempt(
            BatchesPart head, ByteBuffer batches, boolean onlyHere, long deadlineMillis) {
        return attempt(head, batches, onlyHere, deadlineMillis, Way.STREAM);
    }

    private CompletableFuture<AppendResult> attempt(
            BatchesPart head, ByteBuffer batches, boolean onlyHere, long deadlineMillis, Way way) {
        NodeImage leader = onlyHere ? null : led.elsewhere(new TopicPartition(head.getTopic(), head.getPartition()));
        if (leader == null) return send(head, batches, deadlineMillis);
        Duration atMost = settings.answerSlack().plusMillis(timeoutMillis(head.getTimeoutMs()));
        return elsewhere.produce(leader, head, batches, atMost, way);
    }

    /** Appends batches that another node has forwarded. Only the partition validates them. */
    CompletableFuture<AppendResult> append(BatchesPart head, ByteBuffer batches) {
        return send(head, batches, SteadyTime.millis() + timeoutMillis(head.getTimeoutMs()));
    }

    private CompletableFuture<AppendResult> send(BatchesPart head, ByteBuffer batches, long deadlineMillis) {
        Acks acks = acks(head.getAcks(), head.getAcksValue());
        LocalPartition local;
        try {
            local = led.partition(new TopicPartition(head.getTopic(), head.getPartition()));
        } catch (RefusedException refused) {
            return CompletableFuture.completedFuture(new AppendResult.NotAppended(refused.refusal()));
        }
        if (head.getCopies()) return copies.append(local, batches, deadlineMillis);
        return head.hasToken()
                ? tokens.ifValid(
                        head.getToken(),
                        local.view().leaderEpoch(),
                        () -> send(local, head, acks, batches, deadlineMillis))
                : send(local, head, acks, batches, deadlineMillis);
    }

    private CompletableFuture<AppendResult> send(
            LocalPartition local, BatchesPart head, Acks acks, ByteBuffer batches, long deadlineMillis) {
        if (RecordBatch.producerId(batches, batches.position()) >= 0)
            return numbered.append(local, batches, head.getTransactionalId(), deadlineMillis);
        return send(local, batches, acks, deadlineMillis);
    }

    private static CompletableFuture<AppendResult> send(
            LocalPartition local, ByteBuffer batches, Acks acks, long deadlineMillis) {
        CompletableFuture<AppendResult> result = new CompletableFuture<>();
        local.actor().tell(new PartitionCommand.Append(BatchBytes.of(batches), acks, deadlineMillis, result::complete));
        return result;
    }
}

package akkord.protocol.services.iceberg;

import akka.stream.javadsl.Sink;
import akkord.protocol.domain.TopicId;
import akkord.protocol.grpc.engine.CallResult;
import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.engine.NodeCall;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.engine.TableCall;
import akkord.protocol.grpc.engine.TableCommit;
import akkord.protocol.grpc.engine.TableJob;
import akkord.protocol.grpc.engine.TableReply;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.iceberg.TableCommand;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.metadata.TableChanges;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.sql.SchemaReads;
import akkord.protocol.services.sql.process.EngineCalls;
import akkord.protocol.services.sql.process.EngineStatement;
import akkord.protocol.services.sql.process.SqlErrors;
import com.google.protobuf.Message;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One epoch of a table's writer: runs jobs in an engine, and answers their calls on the calling thread. It must not be used after a
 * failure, because the journal may then have a commit that it does not know. Blocks.
 */
final class WriterTerm {

    private record Call(NodeCall request, Consumer<CallResult> reply) {}

    private final TableContext context;
    private final TopicId topic;
    private final TableFolder folder;
    private final long epoch;
    private TableCommit commit;
    private long copies;
    private String copyKey = "";

    /** Fences all earlier writers. */
    WriterTerm(TableContext context, TopicImage image) throws InterruptedException, ExecutionException {
        this.context = context;
        topic = image.id();
        folder = context.folderOf(topic);
        TableCommand.Reply attached = await(context.keepers()
                .ask(
                        topic,
                        replyTo -> new TableCommand.Attach(
                                image.partitions().get(0).leaderEpoch(), replyTo)));
        epoch = attached.epoch();
        commit = Commits.of(attached).toBuilder().setTopic(image.name()).build();
    }

    static <T> T await(CompletionStage<T> stage) throws InterruptedException, ExecutionException {
        return stage.toCompletableFuture().get();
    }

    TableCommit current() {
        return commit;
    }

    void commit(TableCommit next) throws InterruptedException, ExecutionException {
        await(context.keepers().ask(topic, replyTo -> new TableCommand.Commit(epoch, next.toByteArray(), replyTo)));
        commit = next;
    }

    /** Does not wait: a report that is lost is repeated with the next step. */
    void report(String error) {
        context.keepers().ask(topic, replyTo -> new TableCommand.Report(epoch, error, replyTo));
    }

    void run(TableJob.Builder order) throws IOException, InterruptedException, ExecutionException {
        TableJob job = order.setBase(commit)
                .setEpoch(epoch)
                .setLocation(context.store().uriOf(folder.key()))
                .build();
        // Also before the job: the previous writer may have failed between its commit and the copy.
        if (copyKey.isEmpty() && Commits.exists(commit)) saveCopy();
        // Bounded, because each thread of the engine waits for its call. An empty element marks the job's end.
        BlockingQueue<Optional<Call>> calls = new LinkedBlockingQueue<>();
        CompletionStage<FromEngine> end = EngineStatement.source(
                        context.engines(),
                        TableContext.NODE,
                        RunStatement.newBuilder().setTable(job).build(),
                        () -> queueing(calls),
                        NodeMemory.of(context.sql().system()))
                .runWith(Sink.last(), context.sql().system());
        end.whenComplete((last, failure) -> calls.add(Optional.empty()));
        for (Optional<Call> call = calls.take(); call.isPresent(); call = calls.take())
            call.get().reply().accept(result(call.get().request(), job));
        SqlResponse last = await(end).getResponse();
        if (last.hasError()) throw SqlErrors.of(last.getError());
    }

    private static EngineCalls queueing(BlockingQueue<Optional<Call>> calls) {
        return new EngineCalls() {
            @Override
            public void answer(NodeCall call, Consumer<CallResult> reply) {
                calls.add(Optional.of(new Call(call, reply)));
            }

            @Override
            public void close() {}
        };
    }

    private CallResult result(NodeCall call, TableJob job) throws InterruptedException {
        CallResult.Builder result = CallResult.newBuilder().setId(call.getId());
        try {
            result.setMessage(answer(call, job).toByteString());
        } catch (IOException | ExecutionException | RuntimeException failed) {
            result.setFailure(Failure.newBuilder()
                    .setCode(Status.Code.UNAVAILABLE.value())
                    .setMessage(sentence(failed)));
        }
        return result.build();
    }

    static String sentence(Exception failure) {
        Throwable cause =
                failure instanceof ExecutionException && failure.getCause() != null ? failure.getCause() : failure;
        return Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }

    private Message answer(NodeCall call, TableJob job) throws IOException, InterruptedException, ExecutionException {
        if (call.hasSchema())
            return await(
                    new SchemaReads(context.sql(), context.sql().rights(TableContext.NODE)).find(call.getSchema()));
        Message answer =
                call.hasFetch() ? await(context.fetch().fetch(call.getFetch())) : TableReply.getDefaultInstance();
        // A fetch names its topic, so this check follows it.
        TopicImage image = context.image().topic(topic).orElseThrow(() -> new IOException("the topic was deleted"));
        if (call.hasFetch()
                && job.getCompacts()
                && TableChanges.count(image, true) != job.getBase().getSettingChanges())
            throw new IOException("the topic's settings have changed during a commit");
        if (call.hasTable()) execute(call.getTable(), job);
        return answer;
    }

    private void execute(TableCall call, TableJob job) throws IOException, InterruptedException, ExecutionException {
        TableStore store = context.store();
        switch (call.getKindCase()) {
            case DOWNLOAD -> context.download(readableKey(call.getDownload(), job), call.getPath());
            case UPLOAD -> store.upload(folder.keyOf(call.getUpload()), context.engineFile(call.getPath()));
            case COPY -> store.copy(readableKey(call.getPath(), job), folder.keyOf(call.getCopy()));
            case SWEEP -> sweep(context.engineFile(call.getPath()));
            case COMMIT -> {
                commit(call.getCommit());
                saveCopy();
            }
            default -> throw new IllegalArgumentException("a writer cannot ask for " + call.getKindCase());
        }
    }

    private String readableKey(String uri, TableJob job) throws IOException {
        TableFolder named = TableFolder.containing(context.store(), uri);
        boolean isOfOrigin = job.hasOrigin()
                && named.equals(
                        TableFolder.containing(context.store(), job.getOrigin().getMetadataLocation()));
        return (isOfOrigin ? named : folder).keyOf(uri);
    }

    /** Holds only hashes of the names, to spare the node's heap. A collision merely keeps an unused file. */
    private void sweep(Path usedNames) throws IOException {
        try (Stream<String> names = Files.lines(usedNames)) {
            int[] used = names.mapToInt(String::hashCode).sorted().toArray();
            folder.sweep(
                    epoch, name -> copyKey.endsWith("/" + name) || Arrays.binarySearch(used, name.hashCode()) >= 0);
        }
    }

    private void saveCopy() throws IOException {
        String former = copyKey;
        copyKey = folder.save(commit, epoch, ++copies);
        if (!former.isEmpty()) context.store().delete(former);
    }
}

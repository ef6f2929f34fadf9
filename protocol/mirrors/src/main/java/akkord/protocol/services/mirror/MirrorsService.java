package akkord.protocol.services.mirror;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.AlterMirrorRequest;
import akkord.protocol.grpc.v1.CreateMirrorRequest;
import akkord.protocol.grpc.v1.DeleteMirrorRequest;
import akkord.protocol.grpc.v1.DeleteMirrorResponse;
import akkord.protocol.grpc.v1.DescribeMirrorRequest;
import akkord.protocol.grpc.v1.ExportMirrorsRequest;
import akkord.protocol.grpc.v1.ExportMirrorsResponse;
import akkord.protocol.grpc.v1.ExportedMirror;
import akkord.protocol.grpc.v1.ListMirrorsRequest;
import akkord.protocol.grpc.v1.ListMirrorsResponse;
import akkord.protocol.grpc.v1.MirrorDescription;
import akkord.protocol.grpc.v1.MirrorOnNode;
import akkord.protocol.grpc.v1.Mirrors;
import akkord.protocol.grpc.v1.PauseMirrorRequest;
import akkord.protocol.grpc.v1.PromoteMirrorRequest;
import akkord.protocol.grpc.v1.PromoteMirrorResponse;
import akkord.protocol.grpc.v1.ResumeMirrorRequest;
import akkord.protocol.grpc.v1.VerifyMirrorRequest;
import akkord.protocol.grpc.v1.VerifyMirrorResponse;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metrics.Family;
import com.google.common.base.Suppliers;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The gRPC service {@code Mirrors}, and the owner of this node's work for mirrors. It starts nothing until it is used. Any thread. */
public final class MirrorsService implements Mirrors {

    private static final Duration RECONCILE_INTERVAL = Duration.ofMillis(100);
    private static final int CALLS_WAITING_MAX = 256;
    private static final long THREAD_IDLE_SECONDS = 30;

    private record Parts(MirrorContext context, MirrorThreads threads, MirrorAdmin admin, ThreadPoolExecutor calls) {}

    @FunctionalInterface
    private interface BlockingCall<R> {
        R run(MirrorAdmin admin) throws IOException;
    }

    private final ActorSystem<?> system;
    private final Supplier<Parts> parts;
    private volatile boolean isStarted;

    public MirrorsService(ActorSystem<?> system, Supplier<MirrorContext> context) {
        this.system = system;
        this.parts = Suppliers.memoize(() -> build(context.get()));
    }

    private Parts build(MirrorContext context) {
        int callsMax = context.settings().callsMax();
        ThreadPoolExecutor calls = new ThreadPoolExecutor(
                callsMax,
                callsMax,
                THREAD_IDLE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(CALLS_WAITING_MAX),
                new ThreadFactoryBuilder()
                        .setDaemon(true)
                        .setNameFormat("akkord-mirror-call-%d")
                        .build());
        calls.allowCoreThreadTimeOut(true);
        MirrorThreads threads = new MirrorThreads(context);
        return new Parts(context, threads, new MirrorAdmin(context, threads.target()), calls);
    }

    /** Call it once, when the cluster has a mirror. Returns the task that stops the work. */
    public Runnable start() {
        MirrorThreads threads = parts.get().threads();
        isStarted = true;
        Cancellable ticks = system.scheduler()
                .scheduleWithFixedDelay(
                        Duration.ZERO, RECONCILE_INTERVAL, threads::reconcile, system.executionContext());
        return () -> {
            ticks.cancel();
            threads.close();
        };
    }

    public List<Family> metrics() {
        return isStarted ? parts.get().threads().metrics() : List.of();
    }

    private <R> CompletionStage<R> call(BlockingCall<R> call) {
        Parts own = parts.get();
        try {
            return CompletableFuture.supplyAsync(() -> run(call, own.admin()), own.calls());
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(new RefusedException(
                    ErrorCode.THROTTLING_QUOTA_EXCEEDED, "too many calls about mirrors are waiting; try again"));
        }
    }

    @SuppressWarnings("UnusedException") // an answer, not a fault
    private static <R> R run(BlockingCall<R> call, MirrorAdmin admin) {
        try {
            return call.run(admin);
        } catch (IOException unusable) {
            throw new RefusedException(ErrorCode.POLICY_VIOLATION, String.valueOf(unusable.getMessage()));
        }
    }

    @Override
    public CompletionStage<MirrorDescription> create(CreateMirrorRequest in) {
        return call(admin -> admin.create(in));
    }

    @Override
    public CompletionStage<MirrorDescription> alter(AlterMirrorRequest in) {
        return call(admin -> admin.alter(in));
    }

    @Override
    public CompletionStage<ListMirrorsResponse> list(ListMirrorsRequest in) {
        return call(MirrorAdmin::list);
    }

    @Override
    public CompletionStage<MirrorDescription> describe(DescribeMirrorRequest in) {
        return call(admin -> admin.describe(in.getName()));
    }

    @Override
    public CompletionStage<MirrorDescription> pause(PauseMirrorRequest in) {
        return call(admin -> admin.pause(in.getName()));
    }

    @Override
    public CompletionStage<MirrorDescription> resume(ResumeMirrorRequest in) {
        return call(admin -> admin.resume(in));
    }

    @Override
    public CompletionStage<PromoteMirrorResponse> promote(PromoteMirrorRequest in) {
        return call(admin -> admin.promote(in));
    }

    @Override
    public CompletionStage<VerifyMirrorResponse> verify(VerifyMirrorRequest in) {
        Parts own = parts.get();
        NodeImage leader = own.admin().verifier(in);
        if (leader == null) return call(admin -> admin.verify(in));
        return own.context()
                .peers()
                .apply(leader)
                .verify(in.toBuilder().setForwarded(true).build());
    }

    @Override
    public CompletionStage<DeleteMirrorResponse> delete(DeleteMirrorRequest in) {
        return call(admin -> admin.delete(in));
    }

    @Override
    public CompletionStage<MirrorOnNode> measureNode(DescribeMirrorRequest in) {
        return CompletableFuture.completedFuture(parts.get().threads().measure(in.getName()));
    }

    @Override
    public CompletionStage<ExportMirrorsResponse> exportMirrors(ExportMirrorsRequest in) {
        return call(MirrorAdmin::export);
    }

    @Override
    public CompletionStage<MirrorDescription> importMirror(ExportedMirror in) {
        return call(admin -> admin.restore(in));
    }

    /**
     * Returns the site that the mirror covers, if any.
     *
     * @throws IOException if this node cannot decrypt the mirror's properties
     */
    public Optional<MirroredSite> site(MirrorImage mirror) throws IOException {
        MirrorImage.Source source = parts.get().context().decrypted(mirror.source());
        return Optional.of(MirroredSite.of(source))
                .filter(servers -> !servers.isEmpty())
                .map(servers -> new MirroredSite(servers, source.properties()));
    }
}

package akkord.protocol.services.fetch;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.services.common.LocalLeaders;
import java.util.concurrent.CompletionStage;

/** Reads what this node leads, and refuses other partitions. */
final class LocalFetch implements Fetch {

    final FetchReads reads;
    private final FetchCall once;
    private final FetchStreamCall stream;

    LocalFetch(ActorSystem<?> system, LocalLeaders leaders, FetchSettings settings, Pool pool) {
        this.reads = new FetchReads(system, leaders, settings, pool);
        this.once = new FetchCall(reads, settings.waitMax());
        this.stream = new FetchStreamCall(reads);
    }

    @Override
    public CompletionStage<FetchResponse> fetch(FetchRequest in) {
        return once.fetch(in);
    }

    @Override
    public Source<FetchResponse, NotUsed> fetchStream(FetchRequest in) {
        return stream.fetchStream(in);
    }
}

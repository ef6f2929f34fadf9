package akkord.protocol.services.fetch;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import java.util.concurrent.CompletionStage;

/** The gRPC service {@code Fetch} as clients see it: it always returns decoded records. */
public record DecodedFetch(Fetch fetch) implements Fetch {

    @Override
    public CompletionStage<FetchResponse> fetch(FetchRequest in) {
        return fetch.fetch(decoded(in));
    }

    @Override
    public Source<FetchResponse, NotUsed> fetchStream(FetchRequest in) {
        return fetch.fetchStream(decoded(in));
    }

    private static FetchRequest decoded(FetchRequest request) {
        return request.toBuilder().clearBatchCodecs().build();
    }
}

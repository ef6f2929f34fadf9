package akkord.protocol.services.produce;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.Producer;
import akkord.protocol.services.common.InFlightBytes;
import com.google.protobuf.MessageLite;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The gRPC service {@code Producer}. Single requests and streams share one limit on in-flight bytes. */
public final class ProducerService implements Producer {

    private final ProduceCall produce;
    private final ProduceSettings settings;
    private final InFlightBytes inFlight;
    private final ProduceStreamCall stream;

    public ProducerService(ProduceCall produce, ProduceSettings settings) {
        this.produce = produce;
        this.settings = settings;
        this.inFlight = new InFlightBytes(settings.inFlightBytesMax(), settings.waitingMax());
        this.stream = new ProduceStreamCall(inFlight, settings);
    }

    @Override
    public CompletionStage<ProduceResponse> produce(ProduceRequest in) {
        int bytes = settings.weightBytes(in.getSerializedSize(), produce.partitionsMax(in));
        return inFlight.take(bytes)
                .thenCompose(turn -> produce.produce(in).whenComplete((response, failure) -> inFlight.giveBack(bytes)));
    }

    @Override
    public Source<ProduceResponse, NotUsed> produceStream(Source<ProduceRequest, NotUsed> in) {
        return stream.produceStream(in, () -> new RecordWrites(produce));
    }

    /** Writes a stream of another service within the same limits. */
    <Q extends MessageLite, R> Source<R, NotUsed> produceStream(
            Source<Q, NotUsed> in, Supplier<StreamWrites<Q, R>> writes) {
        return stream.produceStream(in, writes);
    }
}

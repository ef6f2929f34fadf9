package akkord.protocol.door.mqtt.connection;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.cluster.Broker;
import akkord.protocol.memory.DroppableValue;
import akkord.protocol.net.DoorConnection;
import akkord.protocol.net.PacedWrites;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.core.SharedRecord;
import com.google.common.collect.MapMaker;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.netty.channel.ChannelFutureListener;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes large payloads in pieces once half of the budget for unsent bytes is taken, so that clients that do not read cannot fill it. A payload
 * that waits for the socket may be dropped, and is then read from its log again. Event loop only.
 */
final class PacedPayloads {

    private static final long RETRY_MILLIS = 200;

    private record Place(TopicIdPartition partition, long offset) {}

    private final Broker broker;
    private final DoorConnection connection;

    /** By identity. The keys are weak, because the session does not send every message that it polls. */
    private @Nullable Map<ByteString, Place> places;

    PacedPayloads(Broker broker, DoorConnection connection) {
        this.broker = broker;
        this.connection = connection;
    }

    static boolean isLarge(ByteString payload) {
        return payload.size() > PacedWrites.PIECE_BYTES;
    }

    /** Notes where the record's value can be read again, before the session gets it. */
    void note(SharedRecord shared) {
        note(shared.record().valueOrEmpty(), shared.partition(), shared.offset());
    }

    void note(ByteString payload, TopicIdPartition partition, long offset) {
        if (!isLarge(payload)) return;
        if (places == null)
            places = new MapMaker().concurrencyLevel(1).weakKeys().makeMap();
        places.put(payload, new Place(partition, offset));
    }

    /** Returns the source from which to write the payload in pieces, or null if it is to be written at once. */
    PacedWrites.@Nullable Source source(ByteString payload) {
        Place place = places == null || !isLarge(payload) ? null : places.remove(payload);
        return place == null || connection.hasPlentyOfUnsentRoom() ? null : new Payload(payload, place);
    }

    private final class Payload implements PacedWrites.Source {
        private final int size;
        private final int hash;
        private final DroppableValue<ByteString> value;
        private final ChannelFutureListener dropAtClose;

        Payload(ByteString payload, Place place) {
            size = payload.size();
            hash = payload.hashCode();
            value = new DroppableValue<>(
                    broker.memory(),
                    connection.executor(),
                    ByteString::size,
                    memory -> memory.reserve(size)
                            .thenCompose(reserved -> broker.fanOut()
                                    .read(place.partition, new EpochOffset(place.offset, EpochOffset.NO_EPOCH)))
                            .thenApply(this::samePayload),
                    this::onRead);
            value.offer(payload);
            dropAtClose = closed -> value.drop();
            connection.channel().closeFuture().addListener(dropAtClose);
        }

        /** A new leader may have another record at the offset. */
        private ByteString samePayload(@Nullable LogRecord record) {
            ByteString read = record == null ? ByteString.EMPTY : record.valueOrEmpty();
            if (read.size() == size && read.hashCode() == hash) return read;
            throw Status.NOT_FOUND.withDescription("the record was deleted").asRuntimeException();
        }

        /** No DISCONNECT can follow half a message. */
        private void onRead(@Nullable Throwable failure) {
            if (failure == null) resume();
            else if (CallFailure.of(failure).isRetriable())
                connection.channel().eventLoop().schedule(this::resume, RETRY_MILLIS, MILLISECONDS);
            else
                connection.abort("the rest of its message cannot be read again: "
                        + CallFailure.of(failure).getMessage());
        }

        private void resume() {
            if (connection.channel().isOpen()) connection.paced().resume();
        }

        @Override
        public @Nullable ByteString bytes() {
            value.sent(PacedWrites.PIECE_BYTES);
            return value.get();
        }

        @Override
        public void onCopied() {
            value.drop();
            connection.channel().closeFuture().removeListener(dropAtClose);
        }
    }
}

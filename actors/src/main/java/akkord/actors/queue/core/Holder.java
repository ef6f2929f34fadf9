package akkord.actors.queue.core;

import akkord.actors.queue.core.QueueSnapshot.StoredConsumer;
import akkord.protocol.offsets.OffsetSet;
import akkord.protocol.offsets.Span;
import java.util.List;

/** The persistent state of one consumer. Only {@link QueueState} changes it. */
final class Holder {

    final String id;
    final String process;
    final boolean exclusive;
    final OffsetSet held;
    boolean listens;

    /** The last request that changed anything. */
    long number;

    /** The number of the last grant, which is repeated until the consumer has received it. */
    long grant;

    List<Span> lastGranted;

    Holder(StoredConsumer stored) {
        id = stored.id();
        process = stored.process();
        exclusive = stored.exclusive();
        held = OffsetSet.fromBytes(stored.held());
        listens = stored.listens();
        number = stored.number();
        grant = stored.grant();
        lastGranted = stored.lastGranted();
    }

    Holder(QueueEvent.Joined joined) {
        this(new StoredConsumer(
                joined.consumer(),
                joined.process(),
                joined.listens(),
                joined.exclusive(),
                0,
                0,
                List.of(),
                new byte[0]));
    }

    StoredConsumer stored() {
        return new StoredConsumer(id, process, listens, exclusive, number, grant, lastGranted, held.toBytes());
    }
}

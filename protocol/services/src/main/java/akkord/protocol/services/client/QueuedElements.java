package akkord.protocol.services.client;

import akka.NotUsed;
import akka.stream.javadsl.Flow;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;

/** Flattens a stream of collections without keeping the elements that have been passed on. */
public final class QueuedElements {

    private QueuedElements() {}

    /** Removes each element from its queue when it is demanded. A plain mapConcat would keep all of them until the next queue comes. */
    public static <T> Flow<Queue<T>, T, NotUsed> oneByOne() {
        return Flow.<Queue<T>>create()
                .<Queue<T>>mapConcat(queue -> Collections.nCopies(queue.size(), queue))
                .map(Queue::remove);
    }

    /** The same for lists, which stay unchanged. */
    public static <T> Flow<List<T>, T, NotUsed> ofLists() {
        return Flow.<List<T>>create().<Queue<T>>map(ArrayDeque::new).via(QueuedElements.<T>oneByOne());
    }
}

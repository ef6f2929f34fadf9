package akkord.protocol.door.http;

import akka.NotUsed;
import akka.stream.javadsl.Flow;
import akka.util.ByteString;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Queue;

/** Several stages between a route and its socket hold one element each, which {@link HeldRecords} does not see: these are small. */
public final class Pieces {

    public static final int BYTES = 8 << 10;

    private Pieces() {}

    /** Takes the elements out of each queue as they are asked for. A plain mapConcat would keep all of them until the next queue comes. */
    public static <T> Flow<Queue<T>, T, NotUsed> oneByOne() {
        return Flow.<Queue<T>>create()
                .<Queue<T>>mapConcat(queue -> Collections.nCopies(queue.size(), queue))
                .map(Queue::remove);
    }

    /** Copies, since a slice would keep the whole. */
    public static Queue<ByteString> of(ByteString whole) {
        Queue<ByteString> pieces = new ArrayDeque<>(1 + whole.size() / BYTES);
        if (whole.size() <= BYTES) pieces.add(whole);
        else
            for (int from = 0; from < whole.size(); from += BYTES)
                pieces.add(ByteString.fromArrayUnsafe(
                        whole.slice(from, from + BYTES).toArray()));
        return pieces;
    }
}

package akkord.protocol.door.http;

import akka.util.ByteString;
import java.util.ArrayDeque;
import java.util.Queue;

/** Cuts responses into small pieces: each stage between a route and its socket holds one element that {@code HeldRecords} does not count. */
public final class Pieces {

    public static final int BYTES = 8 << 10;

    private Pieces() {}

    /** Copies the pieces, since a slice would keep the whole array alive. */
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

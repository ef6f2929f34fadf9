package akkord.protocol.door.stomp;

import static akkord.protocol.door.stomp.frame.StompException.quoted;

import akkord.protocol.door.stomp.frame.Frame;
import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.memory.SteppedAccount;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Holds the frames of one connection's open transactions. Methods throw {@link StompException}. */
final class Transactions {

    static final String HEADER = "transaction";

    private final long bytesMax;
    private final SteppedAccount memory;
    /** Each list starts with its BEGIN. */
    private final Map<String, List<Frame>> open = new HashMap<>();

    private long bytes;

    Transactions(long bytesMax, SteppedAccount memory) {
        this.bytesMax = bytesMax;
        this.memory = memory;
    }

    void begin(Frame frame) {
        String name = frame.required(HEADER);
        if (open.putIfAbsent(name, new ArrayList<>()) != null)
            throw StompException.outOfOrder("the transaction " + quoted(name) + " is open already");
        add(frame);
    }

    void add(Frame frame) {
        List<Frame> frames = framesOf(frame);
        if (bytes + frame.heapBytes() > bytesMax)
            throw StompException.tooLarge(
                    "the open transactions hold more than " + bytesMax + " bytes (akkord.stomp.transaction-size-max)");
        memory.reserve(frame.heapBytes());
        bytes += frame.heapBytes();
        frames.add(frame);
    }

    /** Ends the transaction that a COMMIT or ABORT names. Its frames stay counted until {@link #release}. */
    List<Frame> end(Frame frame) {
        List<Frame> frames = framesOf(frame);
        open.remove(frame.required(HEADER));
        return frames;
    }

    void release(List<Frame> ended) {
        long released = ended.stream().mapToLong(Frame::heapBytes).sum();
        bytes -= released;
        memory.release(released);
    }

    private List<Frame> framesOf(Frame frame) {
        String name = frame.required(HEADER);
        List<Frame> frames = open.get(name);
        if (frames == null) throw StompException.outOfOrder("the transaction " + quoted(name) + " is not open");
        return frames;
    }
}

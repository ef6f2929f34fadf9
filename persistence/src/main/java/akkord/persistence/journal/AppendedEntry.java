package akkord.persistence.journal;

import akkord.persistence.journal.state.Entry;
import akkord.persistence.journal.state.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** An entry's index in the Raft log and the outcomes of its operations. Encoding: index (8 bytes), outcomes. */
record AppendedEntry(long index, List<Outcome> outcomes) {

    static byte[] encode(long index, byte[] outcomes) {
        return ByteBuffer.allocate(8 + outcomes.length)
                .putLong(index)
                .put(outcomes)
                .array();
    }

    static AppendedEntry decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        long index = in.getLong();
        byte[] outcomes = new byte[in.remaining()];
        in.get(outcomes);
        try {
            return new AppendedEntry(index, Entry.decodeOutcomes(outcomes));
        } catch (IOException e) {
            throw new JournalUnavailableException("The journal's answer cannot be read: " + e.getMessage(), e);
        }
    }
}

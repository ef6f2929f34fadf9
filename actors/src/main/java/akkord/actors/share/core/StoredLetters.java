package akkord.actors.share.core;

import akkord.protocol.share.DeadLetter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the dead letters of events and snapshots. */
final class StoredLetters {

    private StoredLetters() {}

    /** Versions without dead letters did not write the field. */
    static List<DeadLetter> orNone(@Nullable List<DeadLetter> letters) {
        return letters == null ? List.of() : List.copyOf(letters);
    }
}

package akkord.persistence.journal;

import java.io.IOException;
import java.util.List;

/**
 * Marks a class that replaces Ratis' class of the same name by preceding it on the class path (decision 2). The originals can lose
 * confirmed entries and votes, so the journal does not open with them.
 */
public interface RatisReplacement {

    /** The names of all replaced classes. */
    List<String> CLASSES = List.of(
            "org.apache.ratis.util.AtomicFileOutputStream",
            "org.apache.ratis.server.raftlog.segmented.BufferedWriteChannel");

    /** @throws IOException if the loader finds one of Ratis' originals first */
    static void checkLoadedBy(ClassLoader loader) throws IOException {
        for (String name : CLASSES) {
            try {
                if (!RatisReplacement.class.isAssignableFrom(Class.forName(name, false, loader)))
                    throw new IOException("Ratis' own " + name + " was loaded instead of Akkord's replacement:"
                            + " put akkord-persistence before the jars of Ratis on the class path");
            } catch (ClassNotFoundException missing) {
                throw new IOException(name + " is not on the class path", missing);
            }
        }
    }
}

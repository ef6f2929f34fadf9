package akkord.persistence.journal;

import akkord.persistence.journal.file.LoggedVoters;
import akkord.persistence.journal.file.RaftLogFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;

/** Inspects and repairs the folder of a journal that is not running. */
public final class JournalFolder {

    /** Ratis writes it when a change of voters has been applied. */
    static final String CONFIGURATION = "raft-meta.conf";

    private static final String VOTE = "raft-meta";

    private JournalFolder() {}

    /**
     * Truncates writes that a crash left incomplete, as starting the journal would.
     *
     * @throws IOException if confirmed data cannot be read; the message names the file
     */
    public static void heal(Path folder) throws IOException {
        Path current = RaftNode.currentFolder(folder);
        RaftLogFiles.heal(current);
        refuseWithoutVote(current.resolve(VOTE));
    }

    /** Rejects a damaged vote file. Ratis would too, but only after the node has joined the cluster. */
    private static void refuseWithoutVote(Path file) throws IOException {
        if (!Files.exists(file)) return;
        Properties vote = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            vote.load(in);
        }
        if (!vote.containsKey("term") || !vote.containsKey("votedFor"))
            throw new IOException("The journal's file " + file
                    + " is damaged: it does not tell how this node has voted. Restore the journal's folder.");
    }

    /**
     * The node ids of the voters as this node last knew them, including those of a pending change. Empty if the folder
     * holds no journal, or one that knows no voters yet. Call it after {@link #heal}.
     */
    public static Set<Integer> voters(Path folder) throws IOException {
        Path current = RaftNode.currentFolder(folder);
        LogEntryProto logged = LoggedVoters.last(current);
        Path file = current.resolve(CONFIGURATION);
        if (!Files.exists(file)) return logged == null ? Set.of() : voters(logged);
        try (InputStream in = Files.newInputStream(file)) {
            LogEntryProto applied = LogEntryProto.parseFrom(in);
            return voters(logged != null && logged.getIndex() > applied.getIndex() ? logged : applied);
        } catch (NumberFormatException e) {
            throw new IOException("The journal's file " + file + " is damaged: it names no voters.", e);
        }
    }

    private static Set<Integer> voters(LogEntryProto entry) {
        RaftConfigurationProto configuration = entry.getConfigurationEntry();
        return Stream.concat(configuration.getPeersList().stream(), configuration.getOldPeersList().stream())
                .map(peer -> Integer.valueOf(peer.getId().toStringUtf8()))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether there is space for one more log segment and the other files that a start writes. */
    static boolean hasSpace(JournalSettings settings) throws IOException {
        return Files.getFileStore(settings.folder()).getUsableSpace()
                > settings.tuning().segmentBytes();
    }

    /**
     * Whether the folder holds no journal. A first start that was killed leaves files behind, but no voters, no entries
     * and no vote that matters. A folder with any part of a log or snapshot is not empty.
     */
    public static boolean isEmpty(Path folder) throws IOException {
        return RaftNode.isEmpty(folder);
    }
}

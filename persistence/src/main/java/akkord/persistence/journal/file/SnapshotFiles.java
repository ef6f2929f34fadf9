package akkord.persistence.journal.file;

import akkord.persistence.journal.state.StateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the newest intact snapshot file at startup. A damaged one is renamed to {@code .corrupt} if the log reaches
 * back to the previous snapshot; otherwise the start fails.
 */
public final class SnapshotFiles {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);
    private static final String SET_ASIDE = ".corrupt";
    private static final String DRAFT = "draft.";

    private SnapshotFiles() {}

    /** A snapshot file, with the term and index from its name. */
    public record Named(Path file, TermIndex at) {}

    /** The state as of {@code at}. */
    public record Loaded(TermIndex at, StateFile.Contents contents) {}

    /**
     * Ratis 3.3.0 renames the snapshot folder before it moves the leader's snapshot into its place. This restores the
     * old folder after a crash between the two steps.
     */
    public static void restoreFolder(Path root) throws IOException {
        Path folder = root.resolve("sm");
        try (var aside = Files.newDirectoryStream(root, "sm.tmp*")) {
            for (Path former : aside) {
                if (Files.exists(folder)) FileUtils.deleteFully(former);
                else Files.move(former, folder);
            }
        }
    }

    /** Deletes the draft after a failure: on a full disk it would take the space that the log needs. */
    public static MD5Hash write(Path target, StateFile.Contents contents) throws IOException {
        Path draft = target.resolveSibling(DRAFT + target.getFileName());
        try {
            StateFile.write(draft, contents);
            MD5Hash digest = MD5FileUtil.computeMd5ForFile(draft.toFile());
            Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            MD5FileUtil.saveMD5File(target.toFile(), digest);
            return digest;
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Newest first. */
    public static List<Named> list(Path folder) throws IOException {
        List<Named> found = new ArrayList<>();
        try (var files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                Matcher name = SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(String.valueOf(file.getFileName()));
                if (name.matches())
                    found.add(new Named(
                            file, TermIndex.valueOf(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)))));
            }
        }
        found.sort(Comparator.comparing(Named::at).reversed());
        return found;
    }

    /**
     * Null when there is no snapshot at all. To be called before Ratis looks at the folder.
     *
     * @param log the folder of Raft's log
     * @throws IOException naming the damaged file, when the log does not reach back to a whole snapshot
     */
    public static @Nullable Loaded load(Path folder, Path log) throws IOException {
        deleteDrafts(folder);
        List<Named> named = list(folder);
        long logFrom = RaftLogFiles.firstIndex(log);
        for (int i = 0; i < named.size(); i++) {
            Named candidate = named.get(i);
            StateFile.Contents contents;
            try {
                contents = StateFile.read(candidate.file());
            } catch (IOException damage) {
                refuseUnlessCovered(damage, named, i, logFrom);
                continue;
            }
            refuseGap(log, logFrom, candidate.at().getIndex());
            for (Named damaged : named.subList(0, i))
                setAside(damaged, candidate.file().toString());
            for (Named kept : named.subList(i, named.size())) keepDigestReadable(kept.file());
            return new Loaded(candidate.at(), contents);
        }
        refuseGap(log, logFrom, -1);
        for (Named damaged : named) setAside(damaged, "the log from its beginning");
        return null;
    }

    /** With a gap between snapshot and log, Ratis would start but never become leader. */
    private static void refuseGap(Path log, long logFrom, long covered) throws IOException {
        if (logFrom > covered + 1)
            throw new IOException("The journal's log in " + log + " begins at entry " + logFrom
                    + ", but the snapshots end at " + covered + ": files are missing. Restore the journal's folder.");
    }

    private static void refuseUnlessCovered(IOException damage, List<Named> named, int damaged, long logFrom)
            throws IOException {
        String older =
                damaged + 1 < named.size() ? named.get(damaged + 1).file().toString() : "none";
        long covered = damaged + 1 < named.size() ? named.get(damaged + 1).at().getIndex() : -1;
        if (logFrom >= 0 && logFrom <= covered + 1) {
            LOG.warn("{} It is rebuilt from the log and the snapshot before it ({}).", damage.getMessage(), older);
            return;
        }
        throw new IOException(
                damage.getMessage() + " The log, which begins at entry " + logFrom
                        + ", does not reach back to the snapshot before it (" + older
                        + "). Restore the journal's folder.",
                damage);
    }

    private static void setAside(Named damaged, String instead) throws IOException {
        Path aside = damaged.file().resolveSibling(damaged.file().getFileName() + SET_ASIDE);
        LOG.warn("the journal's damaged snapshot {} is now {}; used instead: {}", damaged.file(), aside, instead);
        Files.move(damaged.file(), aside, StandardCopyOption.REPLACE_EXISTING);
        Files.deleteIfExists(
                MD5FileUtil.getDigestFileForFile(damaged.file().toFile()).toPath());
    }

    /**
     * Rewrites an unreadable digest, which would make Ratis ignore all snapshots. The files have their own checksums.
     */
    private static void keepDigestReadable(Path file) throws IOException {
        try {
            if (MD5FileUtil.readStoredMd5ForFile(file.toFile()) != null) return;
        } catch (IOException e) {
            LOG.warn("the digest of {} is unreadable and is made anew", file, e);
        }
        MD5FileUtil.saveMD5File(file.toFile(), MD5FileUtil.computeMd5ForFile(file.toFile()));
    }

    private static void deleteDrafts(Path folder) throws IOException {
        try (var files = Files.newDirectoryStream(folder, DRAFT + "*")) {
            for (Path draft : files) Files.delete(draft);
        }
    }
}

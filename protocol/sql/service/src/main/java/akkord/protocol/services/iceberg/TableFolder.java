package akkord.protocol.services.iceberg;

import akkord.protocol.config.IcebergTopics;
import akkord.protocol.grpc.engine.TableCommit;
import akkord.protocol.iceberg.TableFileNames;
import akkord.protocol.metadata.TopicImage;
import java.io.IOException;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One table's objects, below {@code CLUSTER/iceberg/TOPIC-ID}: {@code data}, {@code metadata}, and {@code commits} with a copy of the
 * journal's last commit. Each name has its writer's epoch ({@link TableFileNames}). Blocks.
 */
record TableFolder(TableStore store, String key) {

    private static final Pattern FILE = Pattern.compile(".*/([\\w-]+/iceberg/[\\w-]+)(/(?:data|metadata)/\\d[\\w.-]*)");
    private static final String COMMIT = ".commit";

    static String parent(String clusterId) {
        return clusterId + "/iceberg/";
    }

    static TableFolder of(TableStore store, String clusterId, String topicId) {
        return new TableFolder(store, parent(clusterId) + topicId);
    }

    /** Returns the folder of a table's file. Only the URI's end counts, because the objects may have been moved to another store. */
    static TableFolder containing(TableStore store, String uri) throws IOException {
        return new TableFolder(store, parts(uri).group(1));
    }

    private static Matcher parts(String uri) throws IOException {
        Matcher parts = FILE.matcher(uri);
        if (!parts.matches()) throw new IOException(uri + " is not a file of a table");
        return parts;
    }

    /** @throws IOException if the file is not in this folder */
    String keyOf(String uri) throws IOException {
        Matcher parts = parts(uri);
        if (!parts.group(1).equals(key)) throw new IOException(uri + " is a file of another table");
        return key + parts.group(2);
    }

    /** Stores a copy of a commit, and returns its key. */
    String save(TableCommit commit, long epoch, long number) throws IOException {
        String saved = String.format(Locale.ROOT, "%s/commits/%012d-%012d%s", key, epoch, number, COMMIT);
        store.put(saved, commit.toByteArray());
        return saved;
    }

    /** Finds the last commit of the table that a restored topic had before. The name must match, since users can set any id. */
    static Optional<TableCommit> origin(TableStore store, TopicImage topic) throws IOException {
        for (String id : IcebergTopics.origins(topic.config()))
            for (String cluster : store.folders("")) {
                if (!cluster.matches("[\\w-]+")) continue;
                Optional<String> last = store.keys(parent(cluster) + id + "/commits/").stream()
                        .filter(name -> name.endsWith(COMMIT))
                        .max(Comparator.naturalOrder());
                if (last.isEmpty()) continue;
                TableCommit commit = TableCommit.parseFrom(store.read(last.get()));
                if (commit.getTopic().equals(topic.name())) return Optional.of(commit);
            }
        return Optional.empty();
    }

    /**
     * Deletes the files that a writer's last commit does not use. A successor starts from that commit and has a later epoch, so a
     * deposed writer deletes none of its files.
     */
    void sweep(long epoch, Predicate<String> isUsedName) throws IOException {
        store.deleteIf(
                key + "/",
                file -> TableFileNames.epochOf(file).stream().anyMatch(ofFile -> ofFile <= epoch)
                        && !isUsedName.test(TableFileNames.nameOf(file)));
    }
}

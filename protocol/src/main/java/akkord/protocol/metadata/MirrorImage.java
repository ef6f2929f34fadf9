package akkord.protocol.metadata;

import java.util.List;
import java.util.Map;

/**
 * A mirror: the cluster that it copies, and its settings. Its topics name it in {@link TopicImage#mirror}.
 *
 * @param revision grows by one with every change; 0 before the mirror is stored
 * @param sourceClusterId a server with another id is never copied
 * @param topics a regular expression for the whole name, as is {@code groups}
 * @param bytesPerSecondMax of the whole mirror; 0 for no limit
 * @param replicationFactor of new topics; 0 for the source's, at most the number of nodes
 * @param schemaRegistry the URL of the source's registry; empty if schemas do not follow
 * @param copiedAcls fingerprints of the ACLs that the mirror has added, and removes when the source does
 */
public record MirrorImage(
        String name,
        int revision,
        State state,
        Source source,
        String sourceClusterId,
        String topics,
        String groups,
        long bytesPerSecondMax,
        int replicationFactor,
        boolean skipsLostRecords,
        boolean copiesAcls,
        String schemaRegistry,
        List<Long> copiedAcls) {

    /** The property of a source that names its gRPC ports, if the mirror covers its whole site. */
    public static final String SITE_PROPERTY = "akkord.site";

    public enum State {
        RUNNING,
        PAUSED,
        /** All its topics were promoted, and it follows nothing any more. */
        PROMOTED
    }

    /**
     * The way to the source.
     *
     * @param servers {@code host:port}, separated by commas
     * @param properties those of a Kafka client, with passwords and keys; from feature level 5 on, stored encrypted. Never show or log them
     */
    public record Source(String servers, Map<String, String> properties) {

        public Source {
            properties = Map.copyOf(properties);
        }

        @Override
        public String toString() {
            return servers;
        }
    }

    public MirrorImage {
        copiedAcls = List.copyOf(copiedAcls);
    }

    /** Whether a promotion has still to restore the rest of the source's site here. */
    public boolean coversSite() {
        return source.properties().containsKey(SITE_PROPERTY);
    }

    public MirrorImage withState(State next) {
        return with(revision, next, copiedAcls);
    }

    public MirrorImage withCopiedAcls(List<Long> fingerprints) {
        return with(revision, state, fingerprints);
    }

    public MirrorImage withSource(Source other) {
        return new MirrorImage(
                name,
                revision,
                state,
                other,
                sourceClusterId,
                topics,
                groups,
                bytesPerSecondMax,
                replicationFactor,
                skipsLostRecords,
                copiesAcls,
                schemaRegistry,
                copiedAcls);
    }

    public MirrorImage nextRevision() {
        return with(revision + 1, state, copiedAcls);
    }

    private MirrorImage with(int newRevision, State newState, List<Long> acls) {
        return new MirrorImage(
                name,
                newRevision,
                newState,
                source,
                sourceClusterId,
                topics,
                groups,
                bytesPerSecondMax,
                replicationFactor,
                skipsLostRecords,
                copiesAcls,
                schemaRegistry,
                acls);
    }

    /** An upper estimate of the serialized size. */
    public long estimatedBytes() {
        return 1_000
                + 3L * (source.servers().length() + topics.length() + groups.length() + schemaRegistry.length())
                + ImageBytes.of(source.properties())
                + 9L * copiedAcls.size();
    }
}

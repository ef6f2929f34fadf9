package akkord.protocol.services.rights;

import akkord.protocol.grpc.v1.MirrorDescription;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;

/** The parts of the service Mirrors that a caller may see. */
final class MirrorRights {

    private MirrorRights() {}

    /** The notes and the patterns name any topics and groups, so only those who may change mirrors see them. */
    static MirrorDescription described(Rights rights, MirrorDescription all) {
        if (rights.allows(Operation.ALTER, Resource.CLUSTER)) return all;
        return all.toBuilder()
                .clearNotes()
                .clearTopics()
                .clearGroups()
                .clearPartitions()
                .addAllPartitions(all.getPartitionsList().stream()
                        .filter(partition -> rights.sees(Resource.topic(partition.getTopic())))
                        .toList())
                .clearPromotedTopics()
                .addAllPromotedTopics(all.getPromotedTopicsList().stream()
                        .filter(topic -> rights.sees(Resource.topic(topic)))
                        .toList())
                .build();
    }
}

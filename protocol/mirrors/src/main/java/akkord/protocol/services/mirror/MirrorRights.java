package akkord.protocol.services.mirror;

import static akkord.protocol.security.Operation.ALTER;
import static akkord.protocol.security.Operation.DESCRIBE;
import static akkord.protocol.services.rights.MethodRow.row;

import akkord.protocol.grpc.v1.MirrorDescription;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import akkord.protocol.services.rights.MethodRow;
import akkord.protocol.services.rights.MethodRow.Audience;
import java.util.List;

/** The rights of the service {@code Mirrors}. */
final class MirrorRights {

    static final List<MethodRow> ROWS = List.of(
            // A mirror makes the nodes connect anywhere, and can copy ACLs, so it needs the right that can also grant
            // any ACL.
            row("Mirrors/Create").needsOnCluster(ALTER).shows(MirrorRights::described),
            row("Mirrors/Alter").needsOnCluster(ALTER).shows(MirrorRights::described),
            row("Mirrors/List").needsOnCluster(DESCRIBE),
            row("Mirrors/Describe").needsOnCluster(DESCRIBE).shows(MirrorRights::described),
            row("Mirrors/Pause").needsOnCluster(ALTER).shows(MirrorRights::described),
            row("Mirrors/Resume").needsOnCluster(ALTER).shows(MirrorRights::described),
            row("Mirrors/Promote").needsOnCluster(ALTER),
            row("Mirrors/Verify").needsOnCluster(ALTER),
            row("Mirrors/Delete").needsOnCluster(ALTER),
            row("Mirrors/ExportMirrors").needsOnCluster(ALTER),
            row("Mirrors/ImportMirror").needsOnCluster(ALTER).shows(MirrorRights::described),
            row("Mirrors/MeasureNode").openTo(Audience.NODES));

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

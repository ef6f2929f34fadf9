package akkord.actors.controller;

import akkord.protocol.controller.ControllerCommand.AllocateProducerIds;
import akkord.protocol.controller.ControllerCommand.AlterConfigs;
import akkord.protocol.controller.ControllerCommand.AlterMirroredTopics;
import akkord.protocol.controller.ControllerCommand.AlterPartitions;
import akkord.protocol.controller.ControllerCommand.AlterPolicies;
import akkord.protocol.controller.ControllerCommand.AlterQuotas;
import akkord.protocol.controller.ControllerCommand.AlterReassignments;
import akkord.protocol.controller.ControllerCommand.AlterUsers;
import akkord.protocol.controller.ControllerCommand.CreateAcls;
import akkord.protocol.controller.ControllerCommand.CreateFirstUser;
import akkord.protocol.controller.ControllerCommand.CreateMirroredTopics;
import akkord.protocol.controller.ControllerCommand.CreatePartitions;
import akkord.protocol.controller.ControllerCommand.CreateTopics;
import akkord.protocol.controller.ControllerCommand.DeleteAcls;
import akkord.protocol.controller.ControllerCommand.DeleteMirror;
import akkord.protocol.controller.ControllerCommand.DeleteTopics;
import akkord.protocol.controller.ControllerCommand.ElectLeaders;
import akkord.protocol.controller.ControllerCommand.FindDeletedTopics;
import akkord.protocol.controller.ControllerCommand.MovePartitions;
import akkord.protocol.controller.ControllerCommand.PutMirror;
import akkord.protocol.controller.ControllerCommand.Question;
import akkord.protocol.controller.ControllerCommand.RaiseFeatureLevel;
import akkord.protocol.controller.ControllerCommand.RegisterNode;
import akkord.protocol.controller.ControllerCommand.ReportNodeStatus;
import akkord.protocol.controller.ControllerCommand.ReportReplicas;
import akkord.protocol.controller.ControllerCommand.UnpinTopic;
import akkord.protocol.controller.ControllerCommand.UnregisterNode;
import java.util.List;

/** The controller's rules: one row for each kind of command that changes something. No I/O, no clock. */
public final class ControllerCore {

    private final List<Row<?, ?>> table;

    public ControllerCore(ControllerRules rules) {
        this(rules, ReplicaRules.KAFKA);
    }

    ControllerCore(ControllerRules rules, ReplicaRules replicaRules) {
        SecurityHandlers security = new SecurityHandlers(rules);
        MirrorHandlers mirrors = new MirrorHandlers(rules, replicaRules);
        this.table = List.of(
                new Row<>(CreateTopics.class, new CreateTopicsHandler(rules)),
                new Row<>(DeleteTopics.class, new DeleteTopicsHandler(rules)),
                new Row<>(FindDeletedTopics.class, new FindDeletedTopicsHandler()),
                new Row<>(CreatePartitions.class, new CreatePartitionsHandler(rules)),
                new Row<>(AlterConfigs.class, new AlterConfigsHandler(rules)),
                new Row<>(PutMirror.class, mirrors::put),
                new Row<>(DeleteMirror.class, mirrors::delete),
                new Row<>(CreateMirroredTopics.class, mirrors::createTopics),
                new Row<>(AlterMirroredTopics.class, mirrors::alterTopics),
                new Row<>(AlterUsers.class, security::alterUsers),
                new Row<>(CreateFirstUser.class, security::createFirstUser),
                new Row<>(CreateAcls.class, security::createAcls),
                new Row<>(DeleteAcls.class, security::deleteAcls),
                new Row<>(AlterPolicies.class, security::alterPolicies),
                new Row<>(AlterQuotas.class, security::alterQuotas),
                new Row<>(RegisterNode.class, new RegisterNodeHandler(rules, replicaRules)),
                new Row<>(UnregisterNode.class, new UnregisterNodeHandler()),
                new Row<>(RaiseFeatureLevel.class, new RaiseFeatureLevelHandler()),
                new Row<>(ReportNodeStatus.class, new ReportNodeStatusHandler(rules, replicaRules)),
                new Row<>(AlterPartitions.class, new AlterPartitionsHandler(rules, replicaRules)),
                new Row<>(ReportReplicas.class, new ReportReplicasHandler(rules, replicaRules)),
                new Row<>(ElectLeaders.class, new ElectLeadersHandler(rules, replicaRules)),
                new Row<>(MovePartitions.class, new MovePartitionsHandler(rules, replicaRules)),
                new Row<>(UnpinTopic.class, new UnpinTopicHandler(rules, replicaRules)),
                new Row<>(AlterReassignments.class, new AlterReassignmentsHandler(rules, replicaRules)),
                new Row<>(AllocateProducerIds.class, new AllocateProducerIdsHandler(rules)));
    }

    public List<Row<?, ?>> table() {
        return table;
    }

    /** A command class and its handler. */
    public record Row<C extends Question<R>, R>(Class<C> kind, CommandHandler<C, R> handler) {}
}

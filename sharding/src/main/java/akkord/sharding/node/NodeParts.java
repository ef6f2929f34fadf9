package akkord.sharding.node;

import akka.actor.typed.ActorSystem;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.door.kafka.handler.JournalQuorum;
import akkord.protocol.metadata.CatchUp;
import akkord.protocol.security.listener.NodeSecurity;
import akkord.protocol.services.node.DoorContext;
import akkord.sharding.settings.NodeSettings;
import com.typesafe.config.Config;
import java.util.function.Supplier;

/** The parts of a starting node that the wiring of its doors needs. */
record NodeParts(
        ActorSystem<?> system,
        NodeSettings settings,
        BrokerSettings broker,
        Config effective,
        Addresses addresses,
        KafkaListeners listeners,
        NodeSecurity security,
        DoorContext context,
        PartitionPlane partitions,
        CatchUp catchUp,
        Supplier<JournalQuorum> quorum) {}

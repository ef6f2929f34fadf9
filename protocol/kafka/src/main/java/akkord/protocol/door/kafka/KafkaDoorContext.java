package akkord.protocol.door.kafka;

import akkord.protocol.call.NodeCalls;
import akkord.protocol.door.kafka.cluster.ClusterContext;
import akkord.protocol.door.kafka.fetch.FetchContext;
import akkord.protocol.door.kafka.group.GroupContext;
import akkord.protocol.door.kafka.produce.ProduceContext;
import akkord.protocol.door.kafka.setting.SettingContext;
import akkord.protocol.door.kafka.share.ShareContext;
import akkord.protocol.door.kafka.topic.TopicContext;
import akkord.protocol.door.kafka.transaction.TransactionContext;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.roster.ClientRoster;

/** The node's services for the Kafka door. Each request kind sees only its part. */
public interface KafkaDoorContext
        extends ProduceContext,
                TransactionContext,
                FetchContext,
                ShareContext,
                GroupContext,
                TopicContext,
                SettingContext,
                ClusterContext {

    /** Akkord's version, shown on the welcome page. */
    String version();

    /** Called once. All doors of the node share the ledger. */
    default QuotaLedger quotas() {
        return QuotaLedger.NONE;
    }

    /** All doors of the node share the budget. */
    @Override
    default MemoryBudget memory() {
        return MemoryBudget.unlimited();
    }

    /** Called once. All doors of the node share the list. */
    default ClientRoster roster() {
        return new ClientRoster();
    }

    /** Called once. Has the handlers of other nodes' short calls. */
    default NodeCalls nodeCalls() {
        return new NodeCalls();
    }
}

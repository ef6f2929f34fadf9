package akkord.protocol.net;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.security.listener.ListenerSecurity;
import com.typesafe.config.Config;
import java.net.InetSocketAddress;
import java.util.function.Supplier;

/**
 * The address of an optional door, and the parts of the node that its {@link DoorListener} needs.
 *
 * @param protocol such as {@code STOMP}, for the log, threads and metrics
 * @param counts supplies the current limits on connections
 * @param config the whole configuration of the node
 */
public record DoorPort(
        String protocol,
        InetSocketAddress address,
        ListenerSecurity security,
        QuotaLedger quotas,
        MemoryBudget memory,
        Supplier<ConnectionCounts> counts,
        Config config) {}

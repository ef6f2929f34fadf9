package akkord.sharding.node;

import akkord.protocol.memory.NodeMemory;
import akkord.protocol.net.ConnectionCounts;
import akkord.protocol.net.DoorPort;
import akkord.protocol.services.node.DoorRow;
import akkord.sharding.settings.OptionalProtocol;
import java.net.InetSocketAddress;

/** Wires the doors of the optional protocols. */
final class OptionalPorts {

    private OptionalPorts() {}

    /** A row that is on if the protocol's port is set. */
    static DoorRow row(NodeParts node, OptionalProtocol protocol, DoorRow.Preparation prepare) {
        return new DoorRow(protocol.portName(), node.addresses().isOn(protocol), prepare);
    }

    /** The port of a protocol that is on. It has the TLS and the logins of the gRPC port. */
    static DoorPort port(NodeParts node, OptionalProtocol protocol) {
        return new DoorPort(
                protocol.name(),
                new InetSocketAddress(node.settings().host(), node.addresses().port(protocol)),
                node.context().security().listener(),
                node.context().security().quotas(),
                NodeMemory.of(node.system()),
                () -> ConnectionCounts.of(node.context().settings().now()),
                node.effective());
    }
}

package akkord.actors.group.core.consumer;

import akkord.protocol.group.GroupRequest.MemberProtocol;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The extra state of a classic-protocol member in a consumer-protocol group.
 *
 * @param protocols from its last join, in order of preference; at least one
 */
public record ClassicPart(int sessionTimeoutMillis, List<MemberProtocol> protocols) {

    public ClassicPart {
        protocols = List.copyOf(protocols);
    }

    /** The name of the member's preferred protocol. */
    public String protocol() {
        return protocols.get(0).name();
    }

    public Set<String> names() {
        return protocols.stream().map(MemberProtocol::name).collect(Collectors.toSet());
    }
}

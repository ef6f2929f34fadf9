package akkord.protocol.exchange;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;

/** A change of the {@link Topology}. It is requested, stored in the journal and sent to the nodes in this form. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = TopologyChange.AddHost.class, name = "add-host"),
    @JsonSubTypes.Type(value = TopologyChange.DescribeHost.class, name = "describe-host"),
    @JsonSubTypes.Type(value = TopologyChange.RemoveHost.class, name = "remove-host"),
    @JsonSubTypes.Type(value = TopologyChange.AddExchange.class, name = "add-exchange"),
    @JsonSubTypes.Type(value = TopologyChange.RemoveExchange.class, name = "remove-exchange"),
    @JsonSubTypes.Type(value = TopologyChange.Bind.class, name = "bind"),
    @JsonSubTypes.Type(value = TopologyChange.Unbind.class, name = "unbind"),
    @JsonSubTypes.Type(value = TopologyChange.RemoveInstance.class, name = "remove-instance"),
    @JsonSubTypes.Type(value = TopologyChange.RequireImage.class, name = "require-image")
})
public sealed interface TopologyChange {

    record AddHost(String host) implements TopologyChange {}

    /** Replaces the description and the tags of a virtual host. Needs {@code Feature.HOST_DESCRIPTIONS}. */
    record DescribeHost(String host, String text, List<String> tags) implements TopologyChange {
        public DescribeHost {
            tags = List.copyOf(tags);
        }

        boolean isEmpty() {
            return text.isEmpty() && tags.isEmpty();
        }

        /** Counts a separator for each tag. */
        int chars() {
            return text.length()
                    + tags.stream().mapToInt(tag -> tag.length() + 1).sum();
        }
    }

    /** Also removes the virtual host's exchanges and bindings. */
    record RemoveHost(String host) implements TopologyChange {}

    record AddExchange(String host, Exchange exchange) implements TopologyChange {}

    /** Also removes the bindings from and to the exchange. */
    record RemoveExchange(String host, String name, boolean ifUnused) implements TopologyChange {}

    /** @param imageVersion of a metadata image in which the link's instance exists */
    record Bind(Link link, long imageVersion) implements TopologyChange {}

    record Unbind(String host, Binding binding) implements TopologyChange {}

    /** Removes the bindings of a deleted queue or topic. */
    record RemoveInstance(Instance instance) implements TopologyChange {}

    /** Lets a node route only with a metadata image of at least this version, which has a new queue of the default exchange. */
    record RequireImage(long imageVersion) implements TopologyChange {}
}

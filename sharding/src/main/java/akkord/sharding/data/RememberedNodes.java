package akkord.sharding.data;

import akkord.sharding.settings.HostPort;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * The last known nodes of the cluster, stored in {@code nodes.properties}, so that a restarted node finds them without
 * {@code --join}.
 *
 * @param addresses the addresses of the cluster ports by node id, including this node's
 */
public record RememberedNodes(Map<Integer, HostPort> addresses) {

    private static final String FILE = "nodes.properties";
    private static final String NODE = "node.";

    public RememberedNodes {
        addresses = Map.copyOf(addresses);
    }

    /** None when the node was in no cluster yet. @throws DataFolderException if the file cannot be read */
    public static RememberedNodes read(Path folder) {
        Path file = folder.resolve(FILE);
        if (!Files.exists(file)) return new RememberedNodes(Map.of());
        Properties properties = new Properties();
        Map<Integer, HostPort> addresses = new TreeMap<>();
        try {
            properties.load(new StringReader(Files.readString(file)));
            for (String name : properties.stringPropertyNames())
                if (name.startsWith(NODE))
                    addresses.put(
                            Integer.valueOf(name.substring(NODE.length())),
                            HostPort.parse(properties.getProperty(name)));
        } catch (IOException | IllegalArgumentException e) {
            throw new DataFolderException(
                    file + " is damaged: remove it and name nodes of the cluster with --join (" + e.getMessage() + ")",
                    e);
        }
        return new RememberedNodes(addresses);
    }

    /** Replaces the file atomically. */
    public void write(Path folder) throws IOException {
        StringBuilder text = new StringBuilder("# the nodes of the cluster; written by the node\n");
        new TreeMap<>(addresses).forEach((node, address) -> text.append(NODE)
                .append(node)
                .append('=')
                .append(address)
                .append('\n'));
        WholeFile.replace(folder, FILE, text.toString());
    }
}

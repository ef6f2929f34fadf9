package akkord.protocol.group.streams;

import java.util.Comparator;
import java.util.List;

/**
 * The topology of a Kafka Streams application: the topics that its parts read and write.
 *
 * @param epoch grows when the application is changed
 */
public record Topology(int epoch, List<Subtopology> subtopologies) {

    public Topology {
        subtopologies = subtopologies.stream()
                .sorted(Comparator.comparing(Subtopology::id))
                .toList();
    }
}

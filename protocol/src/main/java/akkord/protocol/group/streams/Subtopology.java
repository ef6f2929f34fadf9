package akkord.protocol.group.streams;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A part of a topology that is connected to the others only through topics. The lists are sorted, so that equivalent
 * subtopologies are equal.
 *
 * @param sources the external topics that it reads
 * @param repartitionSources the internal topics that it reads
 * @param repartitionSinks the topics that it writes for other subtopologies
 * @param changelogs the changelog topics of its state; empty if it is stateless
 * @param copartitioned groups of source and repartition topics that must have the same number of partitions
 */
public record Subtopology(
        String id,
        List<String> sources,
        List<InternalTopic> repartitionSources,
        List<String> repartitionSinks,
        List<InternalTopic> changelogs,
        List<List<String>> copartitioned) {

    private static final Comparator<InternalTopic> BY_NAME = Comparator.comparing(InternalTopic::name);

    public Subtopology {
        sources = sources.stream().sorted().toList();
        repartitionSources = repartitionSources.stream().sorted(BY_NAME).toList();
        repartitionSinks = repartitionSinks.stream().sorted().toList();
        changelogs = changelogs.stream().sorted(BY_NAME).toList();
        copartitioned = copartitioned.stream()
                .map(group -> group.stream().sorted().toList())
                .sorted(Comparator.comparing(List::toString))
                .toList();
    }

    /** Everything it reads. */
    public List<String> reads() {
        return Stream.concat(sources.stream(), repartitionSources.stream().map(InternalTopic::name))
                .distinct()
                .toList();
    }

    /** Whether a task of it has a state that takes time to move. */
    public boolean isStateful() {
        return !changelogs.isEmpty();
    }
}

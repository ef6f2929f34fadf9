package akkord.protocol.services.registry;

import akkord.protocol.schema.CompatibilityLevel;
import akkord.protocol.schema.SubjectVersion;
import akkord.protocol.schema.VersionFilter;
import akkord.protocol.schemas.Incompatibility;
import akkord.protocol.schemas.ParsedSchema;
import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Compares one new schema with versions of a subject. It remembers the comparisons that passed, because a registration may repeat. */
final class CompatibilityCheck {

    /** Further problems are not looked for. */
    private static final int PROBLEMS_MAX = 20;

    private record Passed(CompatibilityLevel level, int id) {}

    private final RegistryContext context;
    private final Parsing parsing;
    private final ParsedSchema candidate;
    private final Set<Passed> passed = ConcurrentHashMap.newKeySet();

    CompatibilityCheck(RegistryContext context, Parsing parsing, ParsedSchema candidate) {
        this.context = context;
        this.parsing = parsing;
        this.candidate = candidate;
    }

    /** The problems with the versions that the level compares: the latest, or all that are not deleted. */
    CompletableFuture<List<String>> againstSubject(CompatibilityLevel level, SubjectVersion latest) {
        if (!level.isTransitive()) return against(level, List.of(latest));
        return Refusals.ifFound(
                        context.registry().versions(VersionFilter.ofSubject(latest.subject())), deleted -> List.of())
                .thenCompose(versions -> against(level, versions));
    }

    /** The problems with the newest of these versions that has any; empty if the schema is compatible with all. */
    CompletableFuture<List<String>> against(CompatibilityLevel level, List<SubjectVersion> versions) {
        CompletableFuture<List<String>> result = CompletableFuture.completedFuture(List.of());
        if (level == CompatibilityLevel.NONE) return result;
        for (SubjectVersion version : Lists.reverse(versions))
            if (!passed.contains(new Passed(level, version.id())))
                result = result.thenCompose(
                        found -> found.isEmpty() ? compare(level, version) : CompletableFuture.completedFuture(found));
        return result;
    }

    private CompletableFuture<List<String>> compare(CompatibilityLevel level, SubjectVersion version) {
        return parsing.registered(version.id())
                .thenApplyAsync(
                        earlier -> {
                            List<String> problems = problems(level, version.version(), parsing.parsed(earlier));
                            if (problems.isEmpty()) passed.add(new Passed(level, version.id()));
                            return problems;
                        },
                        context.executor());
    }

    private List<String> problems(CompatibilityLevel level, int version, ParsedSchema earlier) {
        List<String> problems = new ArrayList<>();
        if (level.isBackward())
            for (Incompatibility problem : candidate.problemsReading(earlier))
                problems.add("with the new schema as the reader and version " + version + " as the writer, " + problem);
        if (level.isForward())
            for (Incompatibility problem : earlier.problemsReading(candidate))
                problems.add("with version " + version + " as the reader and the new schema as the writer, " + problem);
        return problems.stream().limit(PROBLEMS_MAX).toList();
    }
}

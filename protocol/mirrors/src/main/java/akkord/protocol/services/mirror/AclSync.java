package akkord.protocol.services.mirror;

import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.Acl;
import akkord.protocol.security.AclFilter;
import akkord.protocol.security.Acls;
import akkord.protocol.security.ResourceType;
import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds the source's ACLs of the mirror's topics, of groups and of transactional ids, and removes those that it has added once the source
 * has removed them. An ACL is recorded before it is added and forgotten after it is removed, so a crash never leaves one behind.
 */
final class AclSync {

    private AclSync() {}

    /** Returns the problems. */
    static List<String> run(MirrorContext context, TargetCluster target, String name, List<Acl> ofSource) {
        Set<String> topics =
                context.topicsOf(name).stream().map(TopicImage::name).collect(Collectors.toSet());
        Acls present = context.metadata().image().security().acls();
        Set<Long> atSource = ofSource.stream().map(AclSync::fingerprint).collect(Collectors.toSet());
        Set<Long> copied = new TreeSet<>(context.mirror(name).copiedAcls());
        List<Acl> added = ofSource.stream()
                .filter(acl -> !present.contains(acl) && concerns(acl, topics))
                .toList();
        added.forEach(acl -> copied.add(fingerprint(acl)));
        if (copied.size() > context.settings().aclsMax())
            return List.of("the ACLs do not follow: there are more than "
                    + context.settings().aclsMax() + " (akkord.mirror.acls-max)");
        target.update(name, mirror -> mirror.withCopiedAcls(List.copyOf(copied)));
        Set<Long> revoked = Set.copyOf(Sets.difference(copied, atSource));
        List<String> problems = new ArrayList<>();
        if (!added.isEmpty()) problems.addAll(problems(context.security().createAcls(added)));
        if (revoked.isEmpty()) return problems;
        List<AclFilter> removed = present.stream()
                .filter(acl -> revoked.contains(fingerprint(acl)))
                .map(AclFilter::exactly)
                .toList();
        List<String> notRemoved = problems(context.security().deleteAcls(removed));
        copied.removeAll(revoked);
        if (notRemoved.isEmpty()) target.update(name, mirror -> mirror.withCopiedAcls(List.copyOf(copied)));
        problems.addAll(notRemoved);
        return problems;
    }

    private static boolean concerns(Acl acl, Set<String> topics) {
        return acl.pattern().type() != ResourceType.TOPIC
                || topics.contains(acl.pattern().name())
                || topics.stream().anyMatch(acl.pattern()::covers);
    }

    private static List<String> problems(CompletionStage<List<ControllerCommand.SecurityResult>> results) {
        return TargetCluster.await(results).stream()
                .flatMap(result -> Stream.ofNullable(result.why()))
                .map(why -> "an ACL does not follow: " + why.message())
                .distinct()
                .toList();
    }

    /** It is stored, so it must never change. */
    private static long fingerprint(Acl acl) {
        String text = String.join(
                "\0",
                acl.pattern().type().name(),
                acl.pattern().name(),
                Boolean.toString(acl.pattern().prefixed()),
                acl.principal(),
                acl.host(),
                acl.operation().name(),
                acl.permission().name());
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).asLong();
    }
}

package akkord.protocol.door.kafka.security;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.security.Acl;
import akkord.protocol.security.AclFilter;
import akkord.protocol.security.Operation;
import akkord.protocol.security.ResourcePattern;
import akkord.protocol.security.ResourceType;
import java.util.Arrays;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.resource.PatternType;

/** The codes of an ACL's parts on the wire. Kafka's constants and ours have the same names. */
final class WireAcls {
    private static final byte ANY = 1;

    private WireAcls() {}

    /** @throws RefusedException for a code that is unknown, or that only filters may have */
    static Acl acl(AclCreation wire) {
        PatternType patterns = PatternType.fromCode(wire.resourcePatternType());
        if (!patterns.isSpecific()) throw unfit(patterns);
        return new Acl(
                new ResourcePattern(type(wire.resourceType()), wire.resourceName(), patterns == PatternType.PREFIXED),
                wire.principal(),
                wire.host(),
                operation(wire.operation()),
                permission(wire.permissionType()));
    }

    /** @throws RefusedException for a code that is unknown */
    static AclFilter filter(DeleteAclsFilter wire) {
        return new AclFilter(
                wire.resourceTypeFilter() == ANY ? null : type(wire.resourceTypeFilter()),
                wire.resourceNameFilter(),
                ours(AclFilter.Patterns.class, PatternType.fromCode(wire.patternTypeFilter())),
                wire.principalFilter(),
                wire.hostFilter(),
                wire.operation() == ANY ? null : operation(wire.operation()),
                wire.permissionType() == ANY ? null : permission(wire.permissionType()));
    }

    static byte typeCode(ResourcePattern pattern) {
        return org.apache.kafka.common.resource.ResourceType.valueOf(
                        pattern.type().name())
                .code();
    }

    static byte patternCode(ResourcePattern pattern) {
        return (pattern.prefixed() ? PatternType.PREFIXED : PatternType.LITERAL).code();
    }

    static byte permissionCode(Acl acl) {
        return AclPermissionType.valueOf(acl.permission().name()).code();
    }

    private static ResourceType type(byte code) {
        return ours(ResourceType.class, org.apache.kafka.common.resource.ResourceType.fromCode(code));
    }

    private static Operation operation(byte code) {
        return ours(Operation.class, AclOperation.fromCode(code));
    }

    private static Acl.Permission permission(byte code) {
        return ours(Acl.Permission.class, AclPermissionType.fromCode(code));
    }

    private static <E extends Enum<E>> E ours(Class<E> kind, Enum<?> kafkas) {
        return Arrays.stream(kind.getEnumConstants())
                .filter(constant -> constant.name().equals(kafkas.name()))
                .findFirst()
                .orElseThrow(() -> unfit(kafkas));
    }

    private static RefusedException unfit(Enum<?> value) {
        return new RefusedException(
                ErrorCode.INVALID_REQUEST,
                "the " + value.getDeclaringClass().getSimpleName() + " of an ACL cannot be " + value);
    }
}

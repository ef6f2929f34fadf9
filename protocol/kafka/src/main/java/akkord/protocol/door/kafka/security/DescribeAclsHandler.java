package akkord.protocol.door.kafka.security;

import akkord.protocol.domain.RefusedException;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.security.Acl;
import akkord.protocol.security.AclFilter;
import akkord.protocol.security.ResourcePattern;
import akkord.protocol.security.admin.SecurityAdmin;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData.AclDescription;
import org.apache.kafka.common.message.DescribeAclsResponseData.DescribeAclsResource;

/** DescribeAcls, from this node's image. */
final class DescribeAclsHandler implements RequestHandler<DescribeAclsRequestData> {
    private final SecurityAdmin admin;

    DescribeAclsHandler(SecurityAdmin admin) {
        this.admin = admin;
    }

    @Override
    public void handle(Call call, DescribeAclsRequestData request) {
        DescribeAclsResponseData response = new DescribeAclsResponseData();
        try {
            admin.describeAcls(filter(request)).stream()
                    .collect(Collectors.groupingBy(Acl::pattern))
                    .forEach((pattern, acls) -> response.resources().add(resource(pattern, acls)));
        } catch (RefusedException refused) {
            response.setErrorCode(refused.refusal().code().number()).setErrorMessage(refused.getMessage());
        }
        call.answer(response);
    }

    private static AclFilter filter(DescribeAclsRequestData request) {
        return WireAcls.filter(new DeleteAclsFilter()
                .setResourceTypeFilter(request.resourceTypeFilter())
                .setResourceNameFilter(request.resourceNameFilter())
                .setPatternTypeFilter(request.patternTypeFilter())
                .setPrincipalFilter(request.principalFilter())
                .setHostFilter(request.hostFilter())
                .setOperation(request.operation())
                .setPermissionType(request.permissionType()));
    }

    private static DescribeAclsResource resource(ResourcePattern pattern, List<Acl> acls) {
        return new DescribeAclsResource()
                .setResourceType(WireAcls.typeCode(pattern))
                .setResourceName(pattern.name())
                .setPatternType(WireAcls.patternCode(pattern))
                .setAcls(acls.stream()
                        .map(acl -> new AclDescription()
                                .setPrincipal(acl.principal())
                                .setHost(acl.host())
                                .setOperation(acl.operation().code())
                                .setPermissionType(WireAcls.permissionCode(acl)))
                        .toList());
    }
}

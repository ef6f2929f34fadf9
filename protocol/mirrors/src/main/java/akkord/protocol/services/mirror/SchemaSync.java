package akkord.protocol.services.mirror;

import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.mirror.source.SourceProperties;
import akkord.protocol.services.registry.remote.RegistryImport;
import io.grpc.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Imports the source's schemas into this cluster's registry. */
final class SchemaSync {

    private SchemaSync() {}

    static void checkSource(MirrorImage mirror) throws IOException {
        new RegistryImport(
                        mirror.schemaRegistry(),
                        SourceProperties.registryAuthorization(mirror.source()),
                        SourceProperties.authorities(mirror.source()),
                        request -> null,
                        reason -> {})
                .checkSource();
    }

    /** Returns why versions were left out. */
    static List<String> run(MirrorContext context, MirrorImage mirror) throws IOException {
        List<String> leftOut = new ArrayList<>();
        RegistryImport.Destination here = request -> {
            try {
                TargetCluster.await(context.schemas().importSchemas(request));
                return null;
            } catch (RuntimeException failed) {
                Status status = GrpcStatuses.of(failed);
                if (status.getCode() != Status.Code.INVALID_ARGUMENT
                        && status.getCode() != Status.Code.FAILED_PRECONDITION) throw failed;
                return String.valueOf(status.getDescription());
            }
        };
        try {
            MirrorImage.Source login = context.decrypted(mirror.source());
            if (!MirrorLogins.isForRegistry(login, mirror.schemaRegistry()))
                throw new IOException(
                        "the mirror's login was stored for another registry: give it again with `akkord mirror alter`");
            String authorization = SourceProperties.registryAuthorization(login);
            new RegistryImport(
                            mirror.schemaRegistry(),
                            authorization,
                            SourceProperties.authorities(login),
                            here,
                            reason -> leftOut.add("a schema does not follow: " + reason))
                    .run(false);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new IOException("the node is stopping", stopping);
        }
        return leftOut;
    }
}

package akkord.sharding.client;

import akkord.protocol.grpc.v1.CheckSchemaRequest;
import akkord.protocol.grpc.v1.CheckSchemaResponse;
import akkord.protocol.grpc.v1.DeleteSchemaRequest;
import akkord.protocol.grpc.v1.DeleteSchemaResponse;
import akkord.protocol.grpc.v1.ExportSchemasRequest;
import akkord.protocol.grpc.v1.ExportSchemasResponse;
import akkord.protocol.grpc.v1.GetSchemaRequest;
import akkord.protocol.grpc.v1.GetSchemaResponse;
import akkord.protocol.grpc.v1.GetSchemaSettingsRequest;
import akkord.protocol.grpc.v1.GetSchemaSettingsResponse;
import akkord.protocol.grpc.v1.GetSchemaVersionRequest;
import akkord.protocol.grpc.v1.ImportSchemasRequest;
import akkord.protocol.grpc.v1.ImportSchemasResponse;
import akkord.protocol.grpc.v1.ListSchemaVersionsRequest;
import akkord.protocol.grpc.v1.ListSchemaVersionsResponse;
import akkord.protocol.grpc.v1.ListSubjectsRequest;
import akkord.protocol.grpc.v1.ListSubjectsResponse;
import akkord.protocol.grpc.v1.RegisterSchemaRequest;
import akkord.protocol.grpc.v1.SchemaVersion;
import akkord.protocol.grpc.v1.UpdateSchemaSettingsRequest;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;

/** The calls of the service {@code Schemas}. */
public final class SchemaMethods {

    public static final MethodDescriptor<RegisterSchemaRequest, SchemaVersion> REGISTER = Methods.unary(
            "Schemas/Register", RegisterSchemaRequest.getDefaultInstance(), SchemaVersion.getDefaultInstance());
    public static final MethodDescriptor<CheckSchemaRequest, CheckSchemaResponse> CHECK = Methods.unary(
            "Schemas/Check", CheckSchemaRequest.getDefaultInstance(), CheckSchemaResponse.getDefaultInstance());
    public static final MethodDescriptor<GetSchemaRequest, GetSchemaResponse> GET =
            Methods.unary("Schemas/Get", GetSchemaRequest.getDefaultInstance(), GetSchemaResponse.getDefaultInstance());
    public static final MethodDescriptor<GetSchemaVersionRequest, SchemaVersion> GET_VERSION = Methods.unary(
            "Schemas/GetVersion", GetSchemaVersionRequest.getDefaultInstance(), SchemaVersion.getDefaultInstance());
    public static final MethodDescriptor<ListSubjectsRequest, ListSubjectsResponse> LIST_SUBJECTS = Methods.method(
            MethodType.SERVER_STREAMING,
            "Schemas/ListSubjects",
            ListSubjectsRequest.getDefaultInstance(),
            ListSubjectsResponse.getDefaultInstance());
    public static final MethodDescriptor<ListSchemaVersionsRequest, ListSchemaVersionsResponse> LIST_VERSIONS =
            Methods.method(
                    MethodType.SERVER_STREAMING,
                    "Schemas/ListVersions",
                    ListSchemaVersionsRequest.getDefaultInstance(),
                    ListSchemaVersionsResponse.getDefaultInstance());
    public static final MethodDescriptor<DeleteSchemaRequest, DeleteSchemaResponse> DELETE = Methods.unary(
            "Schemas/Delete", DeleteSchemaRequest.getDefaultInstance(), DeleteSchemaResponse.getDefaultInstance());
    public static final MethodDescriptor<GetSchemaSettingsRequest, GetSchemaSettingsResponse> GET_SETTINGS =
            Methods.unary(
                    "Schemas/GetSettings",
                    GetSchemaSettingsRequest.getDefaultInstance(),
                    GetSchemaSettingsResponse.getDefaultInstance());
    public static final MethodDescriptor<UpdateSchemaSettingsRequest, GetSchemaSettingsResponse> UPDATE_SETTINGS =
            Methods.unary(
                    "Schemas/UpdateSettings",
                    UpdateSchemaSettingsRequest.getDefaultInstance(),
                    GetSchemaSettingsResponse.getDefaultInstance());
    public static final MethodDescriptor<ExportSchemasRequest, ExportSchemasResponse> EXPORT = Methods.method(
            MethodType.SERVER_STREAMING,
            "Schemas/Export",
            ExportSchemasRequest.getDefaultInstance(),
            ExportSchemasResponse.getDefaultInstance());
    public static final MethodDescriptor<ImportSchemasRequest, ImportSchemasResponse> IMPORT = Methods.unary(
            "Schemas/ImportSchemas",
            ImportSchemasRequest.getDefaultInstance(),
            ImportSchemasResponse.getDefaultInstance());

    private SchemaMethods() {}
}

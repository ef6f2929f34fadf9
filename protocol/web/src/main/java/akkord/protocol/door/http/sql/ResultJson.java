package akkord.protocol.door.http.sql;

import akka.util.ByteString;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.ServerEvent;
import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlError;
import akkord.protocol.grpc.v1.SqlNotice;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.grpc.v1.SqlRow;
import akkord.protocol.grpc.v1.SqlValue;
import akkord.protocol.sql.JsonValues;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/** Turns the responses of one statement into Server-Sent Events, or into the parts of one JSON object. */
final class ResultJson {

    /** @param status of the HTTP response, if this part is its first */
    record Part(int status, ByteString json, boolean isLast) {
        static final Part SPACE = new Part(200, ByteString.fromString(" "), false);
    }

    private static final SqlError NEEDS_EVENTS = SqlError.newBuilder()
            .setSqlstate(SqlState.FEATURE_NOT_SUPPORTED.code())
            .setMessage(
                    "the result of a live query does not end: ask for it with the header Accept: " + ServerEvent.TYPE)
            .build();

    private List<SqlColumn> columns = List.of();
    private final ArrayNode notices = Json.array();
    private boolean hasBegun;

    ServerEvent event(SqlResponse response) {
        if (response.hasColumns()) columns = response.getColumns().getColumnsList();
        return switch (response.getKindCase()) {
            case COLUMNS -> ServerEvent.of("columns", columns());
            case ROWS -> new ServerEvent("rows", "", rows(response));
            case NOTICE -> ServerEvent.of("notice", notice(response.getNotice()));
            case DONE ->
                ServerEvent.of(
                        "done",
                        Json.object()
                                .put("command", response.getDone().getCommand())
                                .put("rows", response.getDone().getRows()));
            case ERROR -> ServerEvent.of("failure", error(response.getError()));
            case PROGRESS, KIND_NOT_SET ->
                ServerEvent.of(
                        "progress",
                        Json.object()
                                .put("offsets_done", response.getProgress().getOffsetsDone())
                                .put("offsets_total", response.getProgress().getOffsetsTotal())
                                .put("finding_columns", response.getProgress().getFindingColumns()));
        };
    }

    List<Part> parts(SqlResponse response) {
        if (response.getColumns().getLive()) return List.of(failure(NEEDS_EVENTS));
        if (response.hasColumns()) columns = response.getColumns().getColumnsList();
        if (response.hasNotice()) notices.add(notice(response.getNotice()));
        if (response.hasError()) return List.of(failure(response.getError()));
        if (response.hasDone())
            return List.of(new Part(200, end("command", response.getDone().getCommand()), true));
        if (!response.hasRows()) return List.of();
        ByteString array = rows(response);
        return List.of(new Part(
                200,
                (hasBegun ? ByteString.fromString(",") : begin()).concat(array.slice(1, array.size() - 1)),
                false));
    }

    private Part failure(SqlError error) {
        return hasBegun
                ? new Part(200, end("error", error(error)), true)
                : new Part(status(error), bytes(error(error)), true);
    }

    private ByteString begin() {
        hasBegun = true;
        return ByteString.fromString("{\"columns\":")
                .concat(bytes(columns()))
                .concat(ByteString.fromString(",\"rows\":["));
    }

    private ByteString end(String name, Object value) {
        return (hasBegun ? ByteString.emptyByteString() : begin())
                .concat(ByteString.fromString("],\"notices\":" + notices + ",\"" + name + "\":"))
                .concat(bytes(value))
                .concat(ByteString.fromString("}"));
    }

    private ArrayNode columns() {
        ArrayNode array = Json.array();
        for (SqlColumn column : columns)
            array.addObject().put("name", column.getName()).put("type", column.getType());
        return array;
    }

    private ByteString rows(SqlResponse response) {
        return ByteString.fromArrayUnsafe(Json.write(json -> {
            json.writeStartArray();
            for (SqlRow row : response.getRows().getRowsList()) {
                json.writeStartArray();
                for (int i = 0; i < columns.size(); i++) {
                    SqlValue value = row.getValues(i);
                    JsonValues.write(json, columns.get(i).getType(), value.hasText() ? value.getText() : null);
                }
                json.writeEndArray();
            }
            json.writeEndArray();
        }));
    }

    private static ObjectNode notice(SqlNotice notice) {
        return Json.object().put("message", notice.getMessage()).put("records", notice.getRecords());
    }

    private static ObjectNode error(SqlError error) {
        ObjectNode json = Json.object()
                .put("error_code", status(error))
                .put("message", error.getMessage())
                .put("sqlstate", error.getSqlstate());
        if (!error.getHint().isEmpty()) json.put("hint", error.getHint());
        return error.getPosition() == 0 ? json : json.put("position", error.getPosition());
    }

    private static int status(SqlError error) {
        return switch (SqlState.of(error.getSqlstate())) {
            case INVALID_AUTHORIZATION_SPECIFICATION -> 401;
            case INSUFFICIENT_PRIVILEGE -> 403;
            case UNDEFINED_TABLE -> 404;
            case INSUFFICIENT_RESOURCES -> 429;
            case INTERNAL_ERROR, DATA_CORRUPTED -> 500;
            case SYSTEM_ERROR, ADMIN_SHUTDOWN -> 503;
            case QUERY_CANCELED -> 504;
            default -> 422;
        };
    }

    private static ByteString bytes(Object value) {
        return ByteString.fromArrayUnsafe(Json.bytes(value));
    }
}

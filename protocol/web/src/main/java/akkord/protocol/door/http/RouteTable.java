package akkord.protocol.door.http;

import akka.http.javadsl.model.HttpRequest;
import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the route of a request. */
final class RouteTable {

    /** @param variables the request's value for each variable of the route's path */
    record Match(Route route, Map<String, String> variables) {}

    private record Row(Route route, List<String> segments) {

        Optional<Match> match(List<String> asked) {
            if (asked.size() != segments.size()) return Optional.empty();
            Map<String, String> variables = new HashMap<>();
            for (int i = 0; i < asked.size(); i++) {
                String segment = segments.get(i);
                if (isVariable(segment)) variables.put(name(segment), asked.get(i));
                else if (!segment.equals(asked.get(i))) return Optional.empty();
            }
            return Optional.of(new Match(route, variables));
        }
    }

    private final List<Row> rows;

    RouteTable(List<Route> routes) {
        rows = routes.stream().map(route -> new Row(route, segments(route))).toList();
    }

    static List<String> variables(Route route) {
        return segments(route).stream()
                .filter(RouteTable::isVariable)
                .map(RouteTable::name)
                .toList();
    }

    /** @throws HttpError when no route matches */
    Match find(HttpRequest request) {
        String method = request.method().value();
        return matches(request)
                .filter(match -> serves(match.route(), method))
                .findFirst()
                .orElseThrow(() -> {
                    String path = request.getUri().getPathString();
                    String methods = methods(request);
                    return methods.isEmpty()
                            ? new HttpError(
                                    404,
                                    "there is nothing at " + path
                                            + "; /openapi.json says what this Akkord node serves beside gRPC")
                            : new HttpError(405, path + " takes " + methods + ", not " + method);
                });
    }

    /** The methods of the request's path, formatted for the Allow header. */
    String methods(HttpRequest request) {
        return matches(request).map(match -> match.route().method()).distinct().collect(Collectors.joining(", "));
    }

    /** Only open routes serve HEAD: on a consumer's route it would skip records without returning them. */
    private static boolean serves(Route route, String method) {
        boolean asGet = method.equals("HEAD") && route.isOpen();
        return route.method().equals(asGet ? "GET" : method);
    }

    private Stream<Match> matches(HttpRequest request) {
        List<String> asked = new ArrayList<>();
        request.getUri().pathSegments().forEach(asked::add);
        return rows.stream().flatMap(row -> row.match(asked).stream());
    }

    private static List<String> segments(Route route) {
        return Splitter.on('/').omitEmptyStrings().splitToList(route.path());
    }

    private static boolean isVariable(String segment) {
        return segment.startsWith("{");
    }

    private static String name(String variable) {
        return variable.substring(1, variable.length() - 1);
    }
}

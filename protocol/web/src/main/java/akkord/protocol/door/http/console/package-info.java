/**
 * The console and {@code /metrics}. The pages are the resources in {@code akkord/console}. They call gRPC methods as JSON, with the
 * caller's rights and quotas: this package has no rules of its own.
 */
@NullMarked
package akkord.protocol.door.http.console;

import org.jspecify.annotations.NullMarked;

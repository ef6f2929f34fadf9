/** {@code akkord user}, {@code akkord acl} and {@code akkord quota}: clients of the gRPC service Security. */
@NullMarked
package akkord.sharding.cli.security;

import org.jspecify.annotations.NullMarked;

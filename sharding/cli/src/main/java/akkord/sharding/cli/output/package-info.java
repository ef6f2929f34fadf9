/**
 * How commands print: tables, JSON, numbers for people, progress, and the standard streams. Knows no command and no
 * connection.
 */
@NullMarked
package akkord.sharding.cli.output;

import org.jspecify.annotations.NullMarked;

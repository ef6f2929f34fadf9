/**
 * The rules of the schema registry: subjects, versions, ids, references and modes. No Akka, I/O or clock, and no parser: the node
 * that takes a request checks a schema's syntax and compatibility.
 */
@NullMarked
package akkord.actors.schema.core;

import org.jspecify.annotations.NullMarked;

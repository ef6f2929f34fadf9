/** SQL over topics on real nodes: by PostgreSQL's clients, the command line, HTTP and the console, and beside a real PostgreSQL. */
package akkord.system.sql;

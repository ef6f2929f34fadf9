// Runs pgx with its default settings and its pool against the node in PGHOST and PGPORT. The topic by_pgx has n = 1, 2, 3.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/jackc/pgx/v4"
	"github.com/jackc/pgx/v4/pgxpool"
)

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}

func main() {
	ctx := context.Background()
	pool, err := pgxpool.Connect(ctx, "user=akkord")
	check(err)
	defer pool.Close()
	check(pool.Ping(ctx))

	var sum, count int64
	var names []string
	check(pool.QueryRow(ctx, "SELECT sum(n)::int8 FROM by_pgx WHERE n = ANY($1)", []int64{1, 3}).Scan(&sum))
	check(pool.QueryRow(ctx, "SELECT array_agg(name ORDER BY n) FROM by_pgx WHERE name <> ALL($1) AND _timestamp < $2",
		[]string{"a"}, time.Now().Add(time.Hour)).Scan(&names))

	tx, err := pool.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.RepeatableRead})
	check(err)
	batch := &pgx.Batch{}
	batch.Queue("SELECT count(*) FROM by_pgx WHERE n > $1", 1)
	results := tx.SendBatch(ctx, batch)
	check(results.QueryRow().Scan(&count))
	check(results.Close())
	check(tx.Commit(ctx))

	fmt.Println(sum, names, count)
}

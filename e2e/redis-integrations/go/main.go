// Checks redsync with go-redis.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

func main() {
	options, err := redis.ParseURL(os.Getenv("REDIS_URL") + "/8")
	check("parse the URL", err == nil, err)
	// By default, an operation may take only 5% of the expiry of 8 s.
	patient := redsync.WithTimeoutFactor(0.7)
	locks := redsync.New(goredis.NewPool(redis.NewClient(options)))
	first, second := locks.NewMutex("job", patient), locks.NewMutex("job", patient)

	err = first.Lock()
	check("lock", err == nil, err)
	check("exclude another owner", second.TryLock() != nil, nil)
	ok, err := first.Extend()
	check("extend", ok, err)
	ok, err = first.Unlock()
	check("unlock", ok, err)
	err = second.TryLock()
	check("lock again", err == nil, err)
	ok, err = second.Unlock()
	check("unlock again", ok, err)
	lostReply()
	fmt.Println("ok")
}

// After a lost reply, go-redis resends a command unless MaxRetries is -1.
func lostReply() {
	ctx := context.Background()
	address := strings.TrimPrefix(os.Getenv("REDIS_LOSSY_URL"), "redis://")
	key := fmt.Sprint("lost/", time.Now().UnixNano())
	sum, err := redis.NewClient(&redis.Options{Addr: address}).IncrBy(ctx, key+"/resent", 1_000_000).Result()
	check("resend", sum == 2_000_000, err)
	careful := redis.NewClient(&redis.Options{Addr: address, ReadTimeout: 6 * time.Second, MaxRetries: -1})
	check("report the lost reply", careful.IncrBy(ctx, key, 1_000_000).Err() != nil, nil)
	sum, err = careful.Get(ctx, key).Int64()
	check("count once", sum == 1_000_000, err)
}

func check(step string, succeeded bool, err error) {
	if !succeeded {
		log.Fatalf("failed to %s: %v", step, err)
	}
}

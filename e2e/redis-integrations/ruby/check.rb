# The cache store of Rails.
require "active_support"
require "active_support/cache"
require "active_support/cache/redis_cache_store"
require "securerandom"

def expect(expected, actual)
  raise "expected #{expected.inspect}, but got #{actual.inspect}" unless expected == actual
end

# By default, the store treats an error as a cache miss.
cache = ActiveSupport::Cache::RedisCacheStore.new(
  url: "#{ENV.fetch("REDIS_URL")}/7", namespace: "check", read_timeout: 6, error_handler: ->(exception:, **) { raise exception }
)
cache.clear
expect [1, 1], [cache.fetch("a", expires_in: 60) { 1 }, cache.fetch("a") { 2 }]
expect false, cache.write("a", 3, unless_exist: true)
cache.write_multi({ "b" => [2], "c" => "three" })
expect({ "a" => 1, "b" => [2], "c" => "three" }, cache.read_multi("a", "b", "c", "x"))
expect [2, 1], [cache.increment("count", 2, expires_in: 60), cache.decrement("count")]
cache.delete_matched("b*")
expect [true, false], [cache.exist?("a"), cache.exist?("b")]
cache.clear
expect nil, cache.read("a")

# After a lost reply, redis-rb resends a command unless reconnect_attempts is 0.
lossy_url = ENV.fetch("REDIS_LOSSY_URL")
expect 2_000_000, Redis.new(url: lossy_url).incrby(SecureRandom.hex, 1_000_000)
careful = Redis.new(url: lossy_url, read_timeout: 6, reconnect_attempts: 0)
key = SecureRandom.hex
begin
  expect "an error", careful.incrby(key, 1_000_000)
rescue Redis::ConnectionError
  expect "1000000", careful.get(key)
end
puts "ok"

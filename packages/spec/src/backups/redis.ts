// Has Redis and Valkey write their keys, for backups and for planned stops.
export {
  findMainRedis,
  planRedisSave,
  type RedisRequest,
  type RedisSave,
  type RunningProgram,
  redisExit,
  redisReached,
  toCommandLines,
} from "./redis-save.ts";

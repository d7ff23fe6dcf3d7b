#!/bin/sh
if body=$(cat /run/secrets/greeting && wget -qO- http://back/ 2>&1); then
  printf 'Content-Type: text/plain\r\n\r\n%s\n' "$body"
else
  printf 'Status: 502 Bad Gateway\r\n\r\n%s\n' "$body"
fi

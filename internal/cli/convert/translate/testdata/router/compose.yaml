# Two servers behind mc-router. One of them sleeps, and has backups with restic.
services:
  router:
    image: itzg/mc-router
    command: --mapping=Play.example.org=town:25565 --mapping old.example.org=elsewhere:25565 -in-docker -connection-rate-limit 5
    environment:
      DEFAULT: town:25565
    ports: ["25565:25565"]
  town:
    image: itzg/minecraft-server:java21
    environment: [EULA=TRUE, VERSION=1.21.4, ONLINE_MODE=TRUE, MAX_PLAYERS=30]
    volumes: [town:/data]
  Pack_1:
    image: ghcr.io/itzg/minecraft-server:java17
    labels:
      mc-router.host: pack.example.org, mods.example.org
    environment:
      EULA: "TRUE"
      ONLINE_MODE: "TRUE"
      MAX_PLAYERS: "8"
      MODPACK_PLATFORM: AUTO_CURSEFORGE
      CF_API_KEY_FILE: /run/secrets/curseforge
      ENABLE_AUTOPAUSE: "true"
      AUTOPAUSE_TIMEOUT_EST: "900"
    secrets: [curseforge]
    volumes: [pack:/data]
  backup:
    image: itzg/mc-backup
    environment:
      RCON_HOST: Pack_1
      BACKUP_METHOD: restic
      BACKUP_INTERVAL: 12h
      RESTIC_REPOSITORY: s3:https://s3.example.org/worlds
      RESTIC_PASSWORD: hunter2
      AWS_SECRET_ACCESS_KEY: hunter2
    volumes: [pack:/data:ro]
volumes:
  town:
  pack:
secrets:
  curseforge:
    file: ./curseforge.txt

# Forming a pool, and leaving it.
gluster peer status
gluster pool list
gluster peer probe server1
gluster peer probe localhost
gluster peer probe nosuch
gluster peer probe
gluster peer probe server2
soon count 1 'in Cluster .Connected' ssh server2 gluster peer status
gluster peer probe server2
gluster peer status
ssh server2 gluster peer status
gluster peer probe 10.77.1.3
soon count 2 'in Cluster .Connected' ssh server3 gluster peer status
gluster peer status
gluster pool list
ssh server2 gluster pool list
gluster peer probe server3
gluster peer status
gluster peer status --xml
ssh server2 gluster peer probe server1
ssh server4 gluster peer probe server1
gluster peer detach server4 <<<y
gluster peer detach server1 <<<y
gluster peer detach server3 <<<n
g volume create v server{1,2}:/data/v
g peer detach server2
g peer detach server2 force
stop_glusterd server3
soon count 1 Disconnected gluster peer status
gluster peer status
gluster pool list
ssh server3 gluster peer status
ssh server3 gluster volume info
g volume create w server3:/data/w
g peer detach server2
g volume delete v
start_glusterd server3
soon count 2 'in Cluster .Connected' gluster peer status
g volume delete v >/dev/null 2>&1; gluster volume list
g peer detach server3
g volume create alone server2:/data/alone; g peer detach server2
soon count 1 'Peers: 0' ssh server3 gluster peer status
gluster peer nosuch
gluster nosuch
gluster --version | head -n 1

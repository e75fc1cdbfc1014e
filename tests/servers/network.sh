# connect FROM TO SECONDS: opens a connection to glusterd.
connect() { lab on "$1" timeout "$3" bash -c "exec 3<>/dev/tcp/$2/24007"; }
reaches() { eventually connect "$1" "$2" 5; }
# A connection is neither accepted nor refused.
is_silent() { is 124 eval "connect $1 $2 0.3; echo \$?"; }

start_all() { for server in server1 server2 server3; do ssh $server systemctl start glusterd; done; }

own_interface() {
    start_all
    for number in 1 2; do
        is "10.77.1.$number/16" ssh server$number "ip -4 -o addr | grep -o '10\.77[0-9./]*/[0-9]*'"
    done
    prints refused connect server2 server4 5

    ip link set eth0 down
    is_silent server2 server1
    reaches server2 server3
    ip link set eth0 up
    reaches server2 server1
}

firewalls() {
    start_all
    iptables -I INPUT -p tcp -m multiport --dports 111,24007:24008 -s server2 -j DROP
    prints '^-A INPUT -s 10.77.1.2/32 -p tcp -m multiport --dports 111,24007:24008 -j DROP$' iptables -S
    prints '^1 +DROP +tcp +-- +10.77.1.2 ' iptables -nL INPUT --line-numbers
    is_silent server2 server1
    reaches server3 server1
    iptables -D INPUT 1
    reaches server2 server1

    iptables -A OUTPUT ! -d 10.77.1.3 -o eth0 -p tcp -j REJECT
    fails connect server1 server2 5
    reaches server1 server3
    iptables -F
    iptables -A INPUT -m state --state ESTABLISHED,RELATED -j ACCEPT
    iptables -P INPUT DROP
    is_silent server2 server1
    reaches server1 server2
    service iptables stop
    prints 'only the filter table' iptables -t nat -L
    prints 'needs a protocol' iptables -A INPUT --dport 1 -j DROP

    firewall-cmd --zone=public --add-port=24007-24008/tcp --permanent
    firewall-cmd --permanent --add-rich-rule='rule family="ipv4" source address="10.77.1.2" drop'
    reaches server2 server1
    firewall-cmd --reload
    is 24007-24008/tcp firewall-cmd --list-ports
    is_silent server2 server1
    systemctl stop firewalld
    reaches server2 server1

    ufw allow from 10.77.1.3 to any port 24007
    ufw enable
    is_silent server2 server1
    reaches server3 server1
}
